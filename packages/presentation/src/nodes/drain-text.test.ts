import type { Drain } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { drainResponseText, drainsText, drainText, runningJobsText } from "./drain-text.ts";

const drain: Drain = {
  node: "gpu-7",
  scheduler: "slurm",
  by: "anna",
  reason: "new fans.",
  since: 1,
  alert: null,
  jobs: 2,
  jobIds: ["88121", "88122"],
};
const time = (): string => "02:14";

it("a drain names the operator, the time, the reason and the running jobs", () => {
  expect(drainText(drain, time)).toBe(
    "Drained by anna in Slurm at 02:14: new fans. Jobs 88121 and 88122 are still running.",
  );
  const unknown = { ...drain, scheduler: "kubernetes", by: "", reason: "", since: null, jobs: null } as const;
  expect(drainText(unknown, time)).toBe(
    "Drained in Kubernetes. The number of jobs running on it is unknown.",
  );
});

it("jobs are counted where there are too many to name", () => {
  expect(runningJobsText({ jobs: 12, jobIds: ["1", "2"] })).toBe("12 jobs are still running.");
  expect(runningJobsText({ jobs: 0, jobIds: [] })).toBe("No jobs are running on it.");
});

it("a drain response states whether it took effect", () => {
  const said = (changed: boolean, now: Drain | null, order: "drain" | "undrain"): string =>
    drainResponseText({ changed, drain: now }, order, time);
  expect(said(true, drain, "drain")).toMatch(/^Drained by anna in Slurm/);
  expect(said(false, drain, "drain")).toMatch(/^Already drained; no changes made\. Drained/);
  expect(said(true, null, "drain")).toMatch(/still schedulable/);
  expect(said(true, null, "undrain")).toBe("Returned to service.");
  expect(said(false, null, "undrain")).toBe("Already in service; no changes made.");
  expect(said(true, drain, "undrain")).toMatch(/^Still out of service\. Drained/);
});

it("of several nodes, the drained ones are counted, with the jobs on them", () => {
  const said = (...drains: readonly Drain[]): string => drainsText(["gpu-7", "gpu-8"], drains, time);
  const other = { ...drain, node: "gpu-8", jobs: 0, jobIds: [] };
  expect(said()).toBe("");
  expect(said({ ...drain, node: "gpu-9" })).toBe("");
  expect(said(other)).toBe("1 of them is drained. No jobs are running on it.");
  expect(said(drain, other)).toBe("2 of them are drained. 2 jobs are still running.");
  expect(said(drain, { ...other, jobs: null })).toBe(
    "2 of them are drained. The number of jobs running on them is unknown.",
  );
});
