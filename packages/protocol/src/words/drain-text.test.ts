import { expect, it } from "vitest";
import type { Drain } from "../messages/recovery.ts";
import { drainAnswerText, drainsText, drainText, runOnText } from "./drain-text.ts";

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

it("a drain names the person, the time, the reason and what still runs", () => {
  expect(drainText(drain, time)).toBe(
    "Drained by anna in Slurm at 02:14: new fans. Jobs 88121 and 88122 run on.",
  );
  const unknown = { ...drain, scheduler: "kubernetes", by: "", reason: "", since: null, jobs: null } as const;
  expect(drainText(unknown, time)).toBe("Drained in Kubernetes. Whether jobs still run on it is unknown.");
});

it("jobs are counted where there are too many to name", () => {
  expect(runOnText({ jobs: 12, jobIds: ["1", "2"] })).toBe("12 jobs run on.");
  expect(runOnText({ jobs: 0, jobIds: [] })).toBe("No job runs on it.");
});

it("an order says whether it took effect", () => {
  const said = (changed: boolean, now: Drain | null, order: "drain" | "undrain"): string =>
    drainAnswerText({ changed, drain: now }, order, time);
  expect(said(true, drain, "drain")).toMatch(/^Drained by anna in Slurm/);
  expect(said(false, drain, "drain")).toMatch(/^It was drained already and stays as it is\. Drained/);
  expect(said(true, null, "drain")).toMatch(/still gets new jobs/);
  expect(said(true, null, "undrain")).toBe("It gets new jobs again.");
  expect(said(false, null, "undrain")).toBe("It was not drained. It gets new jobs.");
  expect(said(true, drain, "undrain")).toMatch(/^It still gets no new jobs\. Drained/);
});

it("of several nodes, the drained ones are counted, with the jobs on them", () => {
  const said = (...drains: readonly Drain[]): string => drainsText(["gpu-7", "gpu-8"], drains, time);
  const other = { ...drain, node: "gpu-8", jobs: 0, jobIds: [] };
  expect(said()).toBe("");
  expect(said({ ...drain, node: "gpu-9" })).toBe("");
  expect(said(other)).toBe("1 of them is drained. No job runs on it.");
  expect(said(drain, other)).toBe("2 of them are drained. 2 jobs run on.");
  expect(said(drain, { ...other, jobs: null })).toBe(
    "2 of them are drained. Whether jobs still run on them is unknown.",
  );
});
