import { createFault, type JobRow, type NodeJob } from "@ringrift/protocol";
import { node } from "@ringrift/protocol/test-kit";
import { expect, it } from "vitest";
import { impactOf } from "./alert-impact.ts";

it("does not count a job as still running on a node that is down", () => {
  const owner = { kind: "slurm", id: "7", name: "", user: "" } as const;
  const row = { ...owner, progress: null, nodes: [{ node: "gpu-1", endedAt: null }] } as unknown as JobRow;
  const jobs = [{ ...owner, processes: [] } as unknown as NodeJob];
  const idsOn = (fields: Parameters<typeof node>[0]): readonly string[] =>
    impactOf(createFault("node_down", "node", ""), [node({ jobs, ...fields })], [row]).jobs.map(
      ({ id }) => id,
    );
  expect(idsOn({})).toEqual(["7"]);
  expect(idsOn({ link: "down", state: "offline" })).toEqual([]);
});
