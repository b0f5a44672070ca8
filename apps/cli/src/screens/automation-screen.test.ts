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

it.each([automationScreen, automationNotice])("shows when a pause ends", (screen) => {
  const pause = { by: "ana", reason: "", at: 0 };
  expect(screen({ ...answer(), pause })).toContain("by ana since 1970-01-01 00:00 UTC.");
  expect(screen({ ...answer(), pause: { ...pause, until: 7200 } })).toMatch(
    /until\s+1970-01-01\s+02:00\s+UTC/,
  );
});

it("lists the leader's limits with their settings", () => {
  const limits = {
    maxDrainedRatio: 0,
    maxDrainedNodes: 3,
    maxUnhealthyRatio: 0.29,
    maxUnhealthyNodes: 2,
    maxDrainsPerHour: 6,
    repeatDrainCount: 4,
    repeatDrainWindowSeconds: 7 * 86_400,
    undrainCooldownSeconds: 7200,
    leaderRebootDelaySeconds: 600,
  };
  expect(automationScreen({ ...answer(), limits })).toMatch(
    /up to 3 \(maxDrained\).*29% or 2,.*up to 6 each.*4 in 7 days.*2 h \(undrainCooldown.*10 min \(leaderRebootDelay/s,
  );
  expect(automationScreen(answer())).not.toContain("Safety limits");
});

it.each([automationScreen, automationNotice])("says why jobs cannot be restarted", (screen) => {
  expect(screen(answer({ mode: "act", problem: "Slurm was not found." }))).toContain("Slurm was not found.");
});
