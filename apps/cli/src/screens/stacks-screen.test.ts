import type { JobStacks } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { stacksScreen } from "./stacks-screen.ts";

const rankOf = (rank: number, isWorker = false) => ({
  pid: 100 + rank,
  rank,
  isWorker,
  node: `gpu-${rank >> 2}`,
});
const stackIn = (name: string) => ({
  fingerprint: name,
  frames: [{ function: name, file: "train.py", line: 3 }],
  omittedFrames: 0,
});

it("lists each group with its ranks, then everything that is missing", () => {
  const stacks: JobStacks = {
    schema: "ringrift.job-stacks/1",
    job: { kind: "slurm", id: "7", name: "", user: null },
    groups: [
      { ...stackIn("load"), processes: [rankOf(1)], omittedFrames: 2 },
      { ...stackIn("reduce"), processes: [4, 0, 2, 3].map((rank) => rankOf(rank)) },
      { ...stackIn("read"), processes: [rankOf(1, true), rankOf(1, true)] },
    ],
    failures: [{ ...rankOf(5), reason: "py-spy timed out." }],
    missingNodes: ["gpu-2", "gpu-3"].map((node) => ({
      node,
      code: "PY_SPY_MISSING",
      reason: "Install py-spy.",
    })),
    omittedProcesses: 4,
  };
  expect(stacksScreen(stacks, false)).toBe(`Stacks of job 7: main threads, innermost frame first

rank 1 on gpu-0 (PID 101)
  load (train.py:3)
  2 outer frames omitted

ranks 0, 2-4 on gpu-1, gpu-0
  reduce (train.py:3)

2 workers of rank 1 on gpu-0
  read (train.py:3)

No stacks from gpu-2, gpu-3: Install py-spy.
No stack for rank 5 on gpu-1 (PID 105): py-spy timed out.
Truncated: 4 processes omitted because of the size limit.`);
});
