import type { RuleTest } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { ruleTestScreen } from "./rule-test-screen.ts";

const test: RuleTest = {
  schema: "ringrift.rule-test/1",
  rule: "hot_gpu: gpu_temperature_celsius > 85 for 10m",
  from: 1_800_000_000 - 7 * 86_400,
  to: 1_800_000_000,
  alerts: 3,
  seconds: 9000,
  nodeCount: 2,
  nodes: [
    { node: "gpu-1", alerts: 2, seconds: 7200, lastAt: 1_799_999_000 },
    { node: "gpu-2", alerts: 1, seconds: 1800, lastAt: 1_799_990_000 },
  ],
  prometheus: null,
  note: "Evaluated on 1-minute averages.",
};

it("The screen of a tested rule has the number of alerts first, then the nodes", () => {
  expect(ruleTestScreen(test)).toBe(`hot_gpu: gpu_temperature_celsius > 85 for 10m
In the last 7 days: 3 alerts on 2 nodes, 2.5 h in total.

NODE   ALERTS  DURATION  LAST
gpu-1  2       2 h       2027-01-15 07:43 UTC
gpu-2  1       30 min    2027-01-15 05:13 UTC

Evaluated on 1-minute averages.`);
});

it("A rule that would have raised no alert has one line for it", () => {
  expect(ruleTestScreen({ ...test, alerts: 0, nodes: [], note: "" })).toContain("7 days: no alerts.");
});

it("What the history does not keep is a question for Prometheus", () => {
  const screen = ruleTestScreen({
    ...test,
    alerts: null,
    prometheus: "sum(x)",
    note: "This metric is not stored in the history.",
  });
  expect(screen).toContain("This metric is not stored in the history. Use this Prometheus query");
  expect(screen).toContain("\n  sum(x)");
});
