import { type Alert, createFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { historyLines } from "./notification-context.ts";

const recovering: Alert = {
  ...createFault("node_down", "node", "not responding"),
  id: "a",
  node: "gpu-1",
  state: "firing",
  since: 0,
  ageSeconds: 300,
  presentSeconds: 60,
  goneSeconds: 60,
  returns: 1,
  explainedBy: null,
  told: true,
  notification: null,
};
const present: Alert = { ...recovering, goneSeconds: null };

it.each<[string, Alert[], string[]]>([
  ["a recovering alert", [recovering], ["The fault has cleared"]],
  ["a resolved alert", [{ ...recovering, state: "resolved" }], []],
  ["a node with a second fault", [recovering, present], []],
  ["one of two nodes", [recovering, { ...present, node: "gpu-2" }], ["gpu-1: The fault has cleared"]],
  ["a cluster alert beside a node's fault", [{ ...recovering, node: null }, present], []],
])("reports a cleared fault only where that is true: %s", (_, alerts, expected) => {
  expect(historyLines(alerts, new Map()).map((line) => line.split(".")[0])).toEqual(expected);
});
