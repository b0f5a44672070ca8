import type { AutomationAnswer, RequeuePolicy } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { automationNotice, automationScreen } from "./automation-screen.ts";

const answer = (requeue?: RequeuePolicy): AutomationAnswer => ({
  schema: "ringrift.automation/1",
  pause: null,
  policies: [],
  warnings: [],
  repairs: [],
  requeue,
});

it("offers the pause if only job restarts are enabled", () => {
  expect(automationScreen(answer({ mode: "act" }))).toMatch(/is active.*automation pause.*requeue: act/s);
  expect(automationScreen(answer({ mode: "advise" }))).toMatch(/is not paused.*requeue: advise/s);
  expect(automationScreen(answer())).toContain("No automatic drains, repairs or job restarts");
});

it.each([automationScreen, automationNotice])("says why jobs cannot be restarted", (screen) => {
  expect(screen(answer({ mode: "act", problem: "Slurm was not found." }))).toContain("Slurm was not found.");
});
