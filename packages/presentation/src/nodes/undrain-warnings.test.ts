import type { Drain } from "@ringrift/protocol";
import { createFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { type UndrainFacts, undrainAlertsPath, undrainWarnings } from "./undrain-warnings.ts";

const fault = { ...createFault("gpu_lost", "gpu:5", "GPU 5 is lost"), ageSeconds: 60 };
const alert = { ...fault, node: "a", state: "firing" } as const;
const named = "a has an open critical fault: GPU 5 is lost.";
const drains = Object.entries({ a: "PDU", b: "PDU : reboot issued", c: "RMA" }).map(
  ([node, reason]) => ({ node, reason, since: 100 }) as Drain,
);
const hidden = {
  ...createFault("hardware_error", "node", "Memory error"),
  node: "a",
  state: "resolved",
  resolution: "removed",
  resolvedAt: 200,
} as const;

it.each<[string, Partial<UndrainFacts>, string[]]>([
  ["a fault without an alert", { nodes: [{ id: "a", link: "alive", faults: [fault] }] }, [named]],
  [
    "a fault and its alert once",
    { nodes: [{ id: "a", link: "alive", faults: [fault] }], alerts: [alert] },
    [named],
  ],
  [
    "the alert of an offline node",
    { nodes: [{ id: "a", link: "left", faults: [] }], alerts: [alert] },
    [named, "a is offline, so its health is unknown."],
  ],
  [
    "no warning, resolved alert or other node",
    {
      alerts: [
        { ...alert, severity: "warning" },
        { ...alert, state: "resolved" },
        { ...alert, node: "z" },
      ],
    },
    [],
  ],
  [
    "a fault that a reboot hid during the drain",
    { alerts: [hidden, hidden], drains: drains.slice(0, 2) },
    ["a needs an inspection for a fault that is no longer visible: Memory error."],
  ],
  [
    "no fault from before the drain, or that needs no inspection",
    {
      alerts: [
        { ...hidden, resolvedAt: 99 },
        { ...hidden, kind: "gpu_lost" },
      ],
      drains: drains.slice(0, 2),
    },
    [],
  ],
  ["a drain with another reason", { drains }, ["c was drained for another reason: RMA."]],
])("names %s", (_, facts, warnings) => {
  expect(undrainWarnings(["a", "b", "c"], { nodes: [], alerts: [], drains: [], ...facts })).toEqual(warnings);
});

it("requests the resolved alerts since the earliest drain of the selected nodes", () => {
  const all = [...drains, { node: "d e", since: 50.5 } as Drain];
  expect(undrainAlertsPath(["a", "b"], all)).toBe("v1/alerts?since=100");
  expect(undrainAlertsPath(["d e"], all)).toBe("v1/alerts?since=50&node=d%20e");
  expect(undrainAlertsPath(["z"], all)).toBe("v1/alerts");
});
