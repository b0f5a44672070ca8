import { type AlertRow, createFault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { AlertedFaults } from "./alerted-faults.ts";

it.each([
  ["pending", "gpu_lost"],
  ["firing", "repair_failed"],
])("a node whose failed repair is %s lists %s", (state, kind) => {
  const common = { node: "a", since: 0 };
  const alerts = [
    { ...createFault("gpu_lost", "gpu:0", ""), ...common, id: "x", state: "firing", explainedBy: "y" },
    { ...createFault("repair_failed", "node", ""), ...common, id: "y", state, explainedBy: null },
  ] as AlertRow[];
  const { faults } = new AlertedFaults(alerts, 0).addToNode({ id: "a", state: "offline", faults: [] });
  expect(faults).toMatchObject([{ kind }]);
});
