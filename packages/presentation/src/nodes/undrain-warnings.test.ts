import type { Drain } from "@ringrift/protocol";
import { createFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { loadUndrainWarnings } from "./load-undrain-warnings.ts";
import { type UndrainFacts, undrainWarnings } from "./undrain-warnings.ts";

const fault = { ...createFault("gpu_lost", "gpu:5", "GPU 5 is lost"), ageSeconds: 60 };
const alert = { ...fault, node: "a", state: "firing" } as const;
const day = 86_400;
const list = { nodes: [], drains: [], timestamp: 10 * day };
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
    "a fault that a reboot hid during a long drain",
    { alerts: [hidden, hidden], drains: drains.slice(0, 2) },
    [expect.stringMatching(/^a had a fault that needs an inspection.*: Memory error\.$/)],
  ],
  [
    "a recently hidden fault, although the drain's time was renewed since",
    {
      alerts: [{ ...hidden, resolvedAt: 10 * day - 600 }],
      drains: [{ node: "a", reason: "", since: 10 * day } as Drain],
    },
    ["a had a fault that needs an inspection, and whose alert closed 10 min ago: Memory error."],
  ],
  [
    "no old fault from before the drain, nor one that needs no inspection",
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
  expect(undrainWarnings(["a", "b", "c"], { ...list, alerts: [], ...facts })).toEqual(warnings);
});

it("requests a week of alerts, or those since the earliest drain", async () => {
  const queries: string[] = [];
  const record = async (query: string): Promise<{ alerts: [] }> => {
    queries.push(query);
    return { alerts: [] };
  };
  expect(await loadUndrainWarnings(["a", "b"], { ...list, drains }, record)).toEqual([]);
  await loadUndrainWarnings(["d e"], { ...list, drains }, record);
  expect(queries).toEqual(["?since=100", `?since=${3 * day}&node=d%20e`]);
});

it.each([
  ["truncated", async () => ({ alerts: [alert], truncated: true })],
  ["unavailable", () => Promise.reject(new Error("The database is locked."))],
])("names open faults, and warns, if the history is %s", async (_, history) => {
  const warnings = await loadUndrainWarnings(["a"], list, async (query) =>
    query === "" ? { alerts: [alert] } : history(),
  );
  expect(warnings).toEqual([named, expect.stringContaining("history is incomplete")]);
});
