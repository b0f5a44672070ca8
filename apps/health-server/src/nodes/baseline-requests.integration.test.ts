import { setImmediate } from "node:timers/promises";
import { applyProposal, readDecisions } from "@ringrift/decisions/internal";
import { type Listening, listen } from "@ringrift/endpoints";
import type { Mesh } from "@ringrift/mesh";
import { HealthCheckOrchestrator } from "@ringrift/node-state/internal";
import { afterEach, expect, it } from "vitest";
import { createApp } from "../api/routes.test.kit.ts";
import { leadWith } from "../leader/leadership.test.kit.ts";
import { createTestRunner } from "../tasks/task-runner.test.kit.ts";
import { BaselineRequests } from "./baseline-requests.ts";

let listening: Listening | undefined;
afterEach(() => listening?.close());

/** A single server, and an agent that applies requests while it is connected. */
async function startServer(isConnected: boolean) {
  const orchestrator = new HealthCheckOrchestrator({ emit: () => undefined });
  const facts = { link: "alive", lastSeenSeconds: 0, reason: "", version: "1" } as const;
  orchestrator.applyMembers([{ id: "gpu-1", role: "agent", ...facts }], 0);
  const applied: string[] = [];
  let value = "";
  const mesh: Pick<Mesh, "propose" | "publishAccepts"> = {
    propose: async (proposal) => {
      value = applyProposal(value, proposal);
      return { value, stamp: "1.1", confirmed: true };
    },
    publishAccepts: (requests) => {
      const order = requests.get("gpu-1");
      if (order === undefined || !isConnected) return;
      applied.push(order);
      const report = {
        full: true,
        seq: applied.length,
        sentAt: 0,
        version: "1",
        startedAt: 0,
        checks: [],
      };
      orchestrator.applyReport("gpu-1", { ...report, acceptedOrder: order }, 0);
    },
  };
  const requests: BaselineRequests = new BaselineRequests({
    mesh,
    cluster: {
      orchestrator,
      isSettled: () => true,
      onMeshEvent: () => requests.setPending(readDecisions(value).accepts),
    },
  });
  const app = createApp();
  requests.addRoute(app);
  listening = await listen({ app, host: "127.0.0.1", port: 0 });
  const base = `http://127.0.0.1:${listening.port}/v1/nodes`;
  const accept = async (node: string) => {
    const response = await fetch(`${base}/${node}/accept`, { method: "POST" });
    return { status: response.status, json: (await response.json()) as Record<string, unknown> };
  };
  const tasks = createTestRunner();
  leadWith(tasks, { close: () => ({ tick: () => requests.closeOne() }) });
  return { accept, tasks, orchestrator, applied, value: () => value };
}

it("responds once the agent has confirmed its new baseline, then closes the request", async () => {
  const { accept, tasks, applied, value } = await startServer(true);
  const response = { schema: "ringrift.accept/1", node: "gpu-1", confirmed: true };
  expect(await accept("gpu-1")).toEqual({ status: 200, json: response });
  expect(applied).toHaveLength(1);
  expect(value()).toContain(applied[0]);
  tasks.tick();
  await setImmediate();
  expect(value()).not.toContain(applied[0]);
});

it("keeps the request pending for a disconnected agent, and reports it as unconfirmed", async () => {
  const { accept, tasks, orchestrator, value } = await startServer(false);
  expect(await accept("gpu-1")).toMatchObject({ status: 202, json: { confirmed: false } });
  tasks.tick();
  await setImmediate();
  expect(JSON.parse(value())).toMatchObject({ accepts: { "gpu-1": expect.any(String) } });
  orchestrator.forget(["gpu-1"]);
  tasks.tick();
  await setImmediate();
  expect(value()).not.toContain("gpu-1");
});

it("rejects a request for an unknown node", async () => {
  const { accept } = await startServer(true);
  expect(await accept("gpu-2")).toMatchObject({ status: 404, json: { code: "NODE_UNKNOWN" } });
});
