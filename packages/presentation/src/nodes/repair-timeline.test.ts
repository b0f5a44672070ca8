import { type Repair, repairSteps } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { repairStepLabels } from "./maintenance-text.ts";
import { repairTimeline } from "./repair-timeline.ts";

const repair: Repair = {
  node: "gpu-7",
  alert: "a1",
  kind: null,
  state: "running",
  steps: [
    { step: "drain", state: "done", at: 1, detail: "" },
    { step: "evidence", state: "running", at: 2, detail: "Collecting" },
  ],
};

it("lists all steps in order, and only later ones as pending", () => {
  const rows = repairTimeline(repair);
  expect(rows.map(({ label }) => label)).toEqual(repairSteps.map((step) => repairStepLabels[step]));
  expect(rows.map(({ state }) => state).join()).toBe("done,not recorded,running,pending,pending,pending");
});

it.each(["failed", "canceled"] as const)("shows no step of a %s repair as continuing", (state) => {
  const rows = repairTimeline({ ...repair, state }).slice(2);
  expect(rows.map((row) => row.state + row.detail).join()).toBe("stopped,not run,not run,not run");
});

it("shows the step that a cancellation interrupted as canceled", () => {
  const steps = repair.steps.map((step) => ({ ...step, state: "skipped" as const }));
  const states = (state: Repair["state"]): string[] =>
    repairTimeline({ ...repair, state, steps })
      .slice(0, 3)
      .map((row) => row.state);
  expect(states("canceled")).toEqual(["skipped", "not recorded", "canceled"]);
  expect(states("completed")).toEqual(["skipped", "not recorded", "skipped"]);
});
