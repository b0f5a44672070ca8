import { join } from "node:path";
import { expect, it } from "vitest";
import { GpuHost, type HostChange, jobStep } from "./gpu-host.test.kit.ts";
import { listSlurmJobs } from "./host-jobs.ts";

it.each<[string, HostChange, string[] | null]>([
  ["an idle slurmstepd", { processes: { 70: { name: "slurmstepd", command: "slurmstepd infinity" } } }, []],
  ["a job step without GPUs", jobStep, ["42"]],
  ["a step that is starting", { processes: { 70: { name: "slurmstepd", command: "slurmstepd" } } }, null],
  ["hidden processes", { processes: { 2: null } }, null],
])("lists the Slurm jobs of a host with %s", async (_, change, jobs) => {
  expect(await listSlurmJobs(join(new GpuHost(change).options.hostRoot, "proc"))).toEqual(jobs);
});
