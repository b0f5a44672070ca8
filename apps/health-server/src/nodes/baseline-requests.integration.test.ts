import { setImmediate } from "node:timers/promises";
import { type Listening, listen } from "@ringrift/endpoints";
import type { Mesh } from "@ringrift/mesh";
import { applyProposal, HealthCheckOrchestrator, openAccepts } from "@ringrift/orchestrator";
import { afterEach, expect, it } from "vitest";
import { createApp } from "../api/routes.test.kit.ts";
import { createTestRunner } from "../tasks/task-runner.test.kit.ts";
import { BaselineRequests } from "./baseline-requests.ts";

let listening: Listening | undefined;
afterEach(() => listening?.close());

/** A server that leads alone, and an agent that carries out what it is sent while it is there. */
async function served(isAgentThere: boolean) {
  const orchestrator = new HealthCheckOrchestrator({ emit: () => undefined });
  const facts = { link: "alive", lastSeenSeconds: 0, reason: "", version: "1" } as const;
  orchestrator.applyMembers([{ id: "gpu-1", role: "agent", ...facts }], 0);
  const carriedOut: string[] = [];
  let value = "";
  const mesh: Pick<Mesh, "propose" | "publishAccepts" | "assertLeader"> = {
    assertLeader: () => undefined,
    propose: async (proposal) => {
      value = applyProposal(value, proposal);
      return { value, stamp: "1.1", confirmed: true };
    },
    publishAccepts: (orders) => {
      const order = orders.get("gpu-1");
      if (order === undefined || !isAgentThere) return;
      carriedOut.push(order);
      const report = {
        full: true,
        seq: carriedOut.length,
        sentAt: 0,
        version: "1",
        startedAt: 0,
        checks: [],
      };
      orchestrator.applyReport("gpu-1", { ...report, acceptedOrder: order }, 0);
    },
  };
  const orders: BaselineRequests = new BaselineRequests({
    mesh,
    overview: {
      orchestrator,
      isSettled: () => true,
      onMeshEvent: () => orders.setPending(openAccepts(value)),
    },
  });
  const app = createApp();
  orders.addRoute(app);
  listening = await listen({ app, host: "127.0.0.1", port: 0 });
  const base = `http://127.0.0.1:${listening.port}/v1/nodes`;
  const accept = async (node: string) => {
    const answer = await fetch(`${base}/${node}/accept`, { method: "POST" });
    return { status: answer.status, json: (await answer.json()) as Record<string, unknown> };
  };
  return { accept, tasks: createTestRunner(orders), orchestrator, carriedOut, value: () => value };
}

it("an order to accept parts is answered once the agent has confirmed it, and then closed", async () => {
  const { accept, tasks, carriedOut, value } = await served(true);
  const answer = { schema: "ringrift.accept/1", node: "gpu-1", confirmed: true };
  expect(await accept("gpu-1")).toEqual({ status: 200, json: answer });
  expect(carriedOut).toHaveLength(1);
  expect(value()).toContain(carriedOut[0]);
  tasks.tick();
  await setImmediate();
  expect(value()).not.toContain(carriedOut[0]);
});

it("an order for an agent that is away stays open, and the answer says that it was not confirmed", async () => {
  const { accept, tasks, orchestrator, value } = await served(false);
  expect(await accept("gpu-1")).toMatchObject({ status: 202, json: { confirmed: false } });
  tasks.tick();
  await setImmediate();
  expect(JSON.parse(value())).toMatchObject({ accepts: { "gpu-1": expect.any(String) } });
  orchestrator.forget(["gpu-1"]);
  tasks.tick();
  await setImmediate();
  expect(value()).not.toContain("gpu-1");
});

it("an order for a node that is not known is refused", async () => {
  const { accept } = await served(true);
  expect(await accept("gpu-2")).toMatchObject({ status: 404, json: { code: "NODE_UNKNOWN" } });
});
