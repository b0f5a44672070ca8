import { expect, it } from "vitest";
import type { AlertRules } from "./alert-rule.ts";
import { complete } from "./complete-receiver.test.kit.ts";
import { RulesError } from "./rules-error.ts";
import { parseRulesFile } from "./rules-file.ts";

const parse = (entry: string): AlertRules => parseRulesFile(`faults:\n  ${entry}\n`, "rules.yaml", complete);

it.each([
  ["critical", false, false],
  ["{ severity: critical, after: 0 }", false, false],
  ["{ recovery: advise }", false, false],
  ["{ recovery: act }", true, false],
  ["{ recovery: repair }", true, true],
])("the override %s allows drains: %s, and reboots: %s", (override, drains, reboots) => {
  const policies = [...parse(`gpu_lost: ${override}`).faults].map(
    ([kind, { mayDrain = false, mayRepair = false }]) => [kind, mayDrain, mayRepair],
  );
  expect(policies).toEqual([["gpu_lost", drains, reboots]]);
});

it("reads drain as act, which is the only name that older servers know", () => {
  const scoped = (name: string): AlertRules =>
    parse(`gpu_lost: { recovery: repair, label: rack=r2, elsewhere: ${name} }`);
  expect(parse("gpu_lost: { recovery: drain }")).toEqual(parse("gpu_lost: { recovery: act }"));
  expect(scoped("drain")).toEqual(scoped("act"));
  expect(scoped("drain").faults.get("gpu_lost")?.scope?.elsewhere).toBe("act");
});

it.each(["true", "false", "reboot", '""', "[repair]"])("rejects the policy %s", (policy) => {
  expect(() => parse(`gpu_lost: { recovery: ${policy} }`)).toThrow(RulesError);
});

it.each(["node_down", "drill", "job_stuck", "repair_failed", "node_rebooting"])(
  "allows only advice for %s, which a drain does not help against",
  (kind) => {
    expect(parse(`${kind}: { recovery: advise }`).faults.has(kind)).toBe(true);
    for (const policy of ["drain", "act", "repair"])
      expect(() => parse(`${kind}: { recovery: ${policy} }`)).toThrow(RulesError);
  },
);
