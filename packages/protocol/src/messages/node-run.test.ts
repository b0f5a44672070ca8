import { expect, it } from "vitest";
import { type NodeRun, shiftRuns } from "./node-run.ts";

const runAt = (at: number): NodeRun => ({
  kind: "slurm",
  id: "1",
  name: "",
  user: null,
  command: "",
  seenAt: at,
  startedAt: at,
  world: 1,
  ranks: [
    {
      pid: 1,
      rank: 0,
      gpu: null,
      process: "running",
      processAt: at,
      startedAt: at,
      load: { kind: "full", at, usualWatts: 600 },
      progress: null,
      work: { by: "gpu", from: at, at },
      stops: { working: 600, inLoop: 20, outside: 0 },
    },
  ],
});

it("moves the times of a run to another clock, and leaves its durations", () => {
  expect(shiftRuns([runAt(100)], 50)).toEqual([runAt(150)]);
});
