import { member } from "@ringrift/cluster-state/test-kit";
import { applyProposal } from "@ringrift/decisions/internal";
import { expect, it, onTestFinished } from "vitest";
import { now, ScriptedLeader } from "../../sim/index.ts";

/** A leader, and an agent that applies requests while it is connected. */
async function startServer(isConnected: boolean) {
  const leader = new ScriptedLeader();
  onTestFinished(() => leader.stop());
  const agents = [member("gpu-1")];
  const applied: string[] = [];
  const value = (): string => leader.overview.serializedDecisions();
  await leader.start({
    rules: "",
    schedulerAdapters: [],
    agents: () => agents,
    mesh: {
      propose: async (proposal) => {
        const agreed = { value: applyProposal(value(), proposal), stamp: "1.2", confirmed: true };
        leader.emit({ type: "agreed", agreed });
        return agreed;
      },
      publishAccepts: (requests) => {
        const order = requests.get("gpu-1");
        if (order === undefined || !isConnected) return;
        applied.push(order);
        leader.report("gpu-1", { acceptedOrder: order });
      },
    },
  });
  leader.elect();
  const tick = (): Promise<void> => leader.step(1, () => undefined);
  await tick();
  const accept = async (node: string) => {
    const response = await leader.server.request("POST", `/v1/nodes/${node}/accept`);
    return { status: response.status, json: await response.json() };
  };
  return { leader, agents, accept, tick, applied, value };
}

it("responds once the agent has confirmed its new baseline, then closes the request", async () => {
  const { accept, tick, applied, value } = await startServer(true);
  const response = { schema: "ringrift.accept/1", node: "gpu-1", confirmed: true };
  expect(await accept("gpu-1")).toEqual({ status: 200, json: response });
  expect(applied).toHaveLength(1);
  expect(value()).toContain(applied[0]);
  await tick();
  expect(value()).not.toContain(applied[0]);
});

it("keeps the request pending for a disconnected agent, and reports it as unconfirmed", async () => {
  const { leader, agents, accept, tick, value } = await startServer(false);
  const response = accept("gpu-1");
  for (let second = 0; second < 7; second += 1) await tick();
  expect(await response).toMatchObject({ status: 202, json: { confirmed: false } });
  await tick();
  expect(JSON.parse(value())).toMatchObject({ accepts: { "gpu-1": expect.any(String) } });
  agents.length = 0;
  leader.overview.nodeTable.remove(["gpu-1"], { origin: "", number: now() });
  await tick();
  expect(value()).not.toContain("gpu-1");
});

it("rejects a request for an unknown node", async () => {
  const { accept } = await startServer(true);
  expect(await accept("gpu-2")).toMatchObject({ status: 404, json: { code: "NODE_UNKNOWN" } });
});
