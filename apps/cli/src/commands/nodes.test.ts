import { nodeStates } from "@ringrift/protocol/internal";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ringrift, SmallServer } from "../cli.test.kit.ts";
import { node } from "../status.test.kit.ts";

const capacity = { total: 0, available: 0, unknownNodes: 0 };
const byState = Object.fromEntries(nodeStates.map((state) => [state, 0]));
const summary = {
  total: 0,
  byState,
  byProvider: {},
  gpus: capacity,
  cpuCores: capacity,
  availabilityPercent: 0,
};
let nodes: readonly object[] = [];
const server = new SmallServer((_, response) => {
  response.end(JSON.stringify({ schema: "ringrift.nodes/1", nodes, drains: [], summary, timestamp: 0 }));
});
beforeAll(async () => {
  await server.start();
});
afterAll(() => server.kill());

it("ringrift nodes groups the nodes that match the conditions", async () => {
  nodes = ["580.1", "580.1", "580.2", "570.1"].map((value, index) => ({
    ...node(`gpu-${index}`),
    inventory: { driver: [{ value }] },
  }));
  const { stdout } = await ringrift([server.url], "nodes", "--by", "driver", "--where", "driver=580.*");
  expect(stdout).toMatch(/^DRIVER .*\n580\.1 +2 +gpu-\[0-1\]\n580\.2 +1 +▲ minority +gpu-2\n$/);
});

it("ringrift nodes does not report an empty result without an inventory", async () => {
  nodes = [node("gpu-1")];
  const { stdout, stderr } = await ringrift([server.url], "nodes", "--where", "driver!=580.1");
  expect([stdout, stderr]).toEqual(["", expect.stringContaining("has no inventory")]);
});
