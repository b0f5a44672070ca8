import { createHost } from "@ringrift/api/test-kit";
import { member } from "@ringrift/cluster-state/test-kit";
import { expect, it } from "vitest";
import { slurmJobsOn } from "./server-schedulers.ts";

const job = {
  kind: "slurm",
  id: "7",
  name: "",
  user: null,
  startedAt: 0,
  processes: [],
  omittedProcesses: 0,
} as const;

it.each([
  [[], [], []],
  [["8"], [], ["8"]],
  [null, [], null],
  [new Error("The agent is too old."), [], null],
  [[], [job], ["7"]],
  [new Error("The agent is too old."), [job], ["7"]],
])("the response %j and the reported jobs %j give %j", async (slurmJobs, jobs, expected) => {
  const host = createHost({ members: [member("gpu-1")] });
  host.report("gpu-1", { jobs });
  host.at(0);
  const ask = async () =>
    slurmJobs instanceof Error ? Promise.reject(slurmJobs) : { maintenance: {}, slurmJobs };
  expect(await slurmJobsOn({ ask }, host.overview, "gpu-1")).toEqual(expected);
});
