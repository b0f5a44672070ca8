import { expect, it } from "vitest";
import { type AlertRules, defaultCapacityRules } from "./alert-rule.ts";
import { complete } from "./complete-receiver.test.kit.ts";
import { parseRulesFile } from "./rules-file.ts";

const parse = (text: string): AlertRules => parseRulesFile(text, "rules.yaml", complete);

it.each([
  ["maxDrained: 29%", { maxDrainedRatio: 0.29 }],
  ["maxDrained: 0.5 %", { maxDrainedRatio: 0.005 }],
  ["maxDrained: 1000", { maxDrainedRatio: 0, maxDrainedNodes: 1000 }],
  ["maxUnhealthy: 100%", { maxUnhealthyRatio: 1 }],
  ["maxUnhealthy: 1", { maxUnhealthyRatio: 0, maxUnhealthyNodes: 1 }],
  ["maxDrainsPerHour: 100", { maxDrainsPerHour: 100 }],
  ["repeatDrainCount: 20", { repeatDrainCount: 20 }],
  ["repeatDrainWindow: 4w", { repeatDrainWindowSeconds: 28 * 86_400 }],
  ["undrainCooldown: 0", { undrainCooldownSeconds: 0 }],
  ["leaderRebootDelay: 1m", { leaderRebootDelaySeconds: 60 }],
])("reads the limit %s", (line, limits) => {
  expect(parse(`limits:\n  ${line}`).limits).toEqual(limits);
});

it.each([
  ["criticalShare: 35%", { criticalShare: 0.35, plannedReasons: [] }],
  ['plannedReasons: ["maint*", "RMA *"]', { criticalShare: 0.2, plannedReasons: ["maint*", "RMA *"] }],
  ["plannedReasons: fans, rack 2", { criticalShare: 0.2, plannedReasons: ["fans, rack 2"] }],
])("reads the capacity setting %s", (line, capacity) => {
  expect(parse(`capacity:\n  ${line}`).capacity).toEqual(capacity);
});

it("keeps the defaults if the sections are empty", () => {
  const { limits, capacity } = parse("limits:\ncapacity:\n");
  expect([limits, capacity]).toEqual([{}, defaultCapacityRules]);
});

it.each([
  ["limits", "maxDrained: 0", "up to 100%, or an integer from 1 to 1000"],
  ["limits", "maxDrained: 0%", "a percentage above 0%"],
  ["limits", "maxDrained: 0.25", 'is "0.25"; expected a percentage'],
  ["limits", "maxDrained: 1001", "from 1 to 1000"],
  ["limits", "maxUnhealthy: 101%", "up to 100%"],
  ["limits", "maxDrainsPerHour: [6]", "is a list or mapping; expected an integer from 1 to 100"],
  ["limits", "repeatDrainCount: 21", "from 1 to 20"],
  ["limits", "repeatDrainWindow: 29d", "from 1d to 28d"],
  ["limits", "repeatDrainWindow: 23h", "from 1d to 28d"],
  ["limits", "undrainCooldown: 4", "a duration from 0 to 28d"],
  ["limits", "undrainCooldown:", "a duration from 0 to 28d"],
  ["limits", "leaderRebootDelay: 0", "from 1m to 1h"],
  ["limits", "maxDraned: 3", "Did you mean maxDrained\\?"],
  ["capacity", "criticalShare: 20", "a percentage"],
  ["capacity", "plannedReason: maint", "Did you mean plannedReasons\\?"],
  ["capacity", 'plannedReasons: [maint, ""]', "1 to 200 characters"],
  ["capacity", "plannedReasons: { maint: yes }", "a string or a list"],
  ["capacity", `plannedReasons: ${"x".repeat(201)}`, "1 to 200 characters"],
  ["capacity", `plannedReasons: [${Array(51).fill("x")}]`, "up to 50 strings"],
])("rejects the %s setting %s with its line", (section, line, message) => {
  expect(() => parse(`${section}:\n  ${line}`)).toThrow(
    new RegExp(`^rules.yaml:2:\\d+: ${section}\\..*${message}`),
  );
});
