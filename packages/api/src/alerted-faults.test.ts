import { type AlertRow, createFault, type LeaderView } from "@ringrift/protocol";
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

it.each([
  [null, ["nodes_out_of_service"]],
  ["x", []],
])("with a node's alert explained by %s, the cluster lists %j", (explainedBy, kinds) => {
  const common = { since: 0, state: "firing" };
  const alerts = [
    { ...createFault("nodes_out_of_service", "s", ""), ...common, id: "x", node: null, explainedBy: null },
    { ...createFault("node_out_of_service", "s", ""), ...common, id: "y", node: "a", explainedBy },
  ] as AlertRow[];
  const view = { nodes: [], faults: [] } as unknown as LeaderView;
  expect(new AlertedFaults(alerts, 0).addToView(view).faults.map(({ kind }) => kind)).toEqual(kinds);
});
