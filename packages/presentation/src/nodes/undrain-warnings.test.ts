import type { Drain } from "@ringrift/protocol";
import { createFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { type UndrainFacts, undrainWarnings } from "./undrain-warnings.ts";

const fault = { ...createFault("gpu_lost", "gpu:5", "GPU 5 is lost"), ageSeconds: 60 };
const alert = { ...fault, node: "a", state: "firing" } as const;
const named = "a has an open critical fault: GPU 5 is lost.";
const drains = Object.entries({ a: "PDU", b: "PDU : reboot issued", c: "RMA" }).map(
  ([node, reason]) => ({ node, reason }) as Drain,
);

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
  ["a drain with another reason", { drains }, ["c was drained for another reason: RMA."]],
])("names %s", (_, facts, warnings) => {
  expect(undrainWarnings(["a", "b", "c"], { nodes: [], alerts: [], drains: [], ...facts })).toEqual(warnings);
});
