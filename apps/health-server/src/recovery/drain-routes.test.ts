import { type Listening, listen } from "@ringrift/endpoints";
import { HealthCheckOrchestrator } from "@ringrift/node-state/internal";
import type { Drain, NodeHealth } from "@ringrift/protocol";
import { noRecovery } from "@ringrift/protocol/internal";
import type { WorkScheduler } from "@ringrift/recovery";
import { SchedulerInventory } from "@ringrift/scheduler/internal";
import { afterEach, expect, it } from "vitest";
import { createApp } from "../api/routes.test.kit.ts";
import { addDrainRoutes } from "./drain-routes.ts";

let listening: Listening | undefined;
afterEach(() => listening?.close());

const known = Array.from({ length: 20 }, (_, index) => `gpu-${index + 1}`);

/** A server with 20 agents, and a scheduler that also has other nodes. */
async function served(schedulers: readonly WorkScheduler[], jobs: NodeHealth["jobs"] = []) {
  const orchestrator = new HealthCheckOrchestrator({ emit: () => undefined });
  const facts = { role: "agent", link: "alive", lastSeenSeconds: 0, reason: "", version: "1" } as const;
  orchestrator.applyMembers(
    known.map((id) => ({ id, ...facts })),
    0,
  );
  const app = createApp();
  const cluster = {
    orchestrator,
    fleet: () => orchestrator.getNodes().map((node) => ({ ...node, jobs })),
    recovery: () => noRecovery,
    leaderView: () => null,
    wallSeconds: () => 1000,
  };
  const inventory = new SchedulerInventory({ adapters: () => schedulers, agentIds: () => known });
  addDrainRoutes(app, { cluster, inventory, onChange: () => undefined, isLeader: () => true } as never, {
    isRepairEnabled: () => false,
    isRequeueEnabled: () => false,
    beforeUndrain: async () => undefined,
    afterUndrain: async () => ({}),
  });
  listening = await listen({ app, host: "127.0.0.1", port: 0 });
  const base = `http://127.0.0.1:${listening.port}/v1`;
  const answerOf = async (answer: Response) => ({ status: answer.status, json: await answer.json() });
  return {
    get: async () => answerOf(await fetch(`${base}/drains`)),
    order: async (node: string, order: "drain" | "undrain", body: object = {}) =>
      answerOf(await fetch(`${base}/nodes/${node}/${order}`, { method: "POST", body: JSON.stringify(body) })),
  };
}

function slurm() {
  const drains = new Map<string, Drain>();
  let asked = 0;
  const drainOf = (node: string, reason: string): Drain => ({
    ...{ node, scheduler: "slurm", by: "anna", reason, since: 900, alert: null, jobs: 0, jobIds: [] },
  });
  const scheduler: WorkScheduler = {
    scheduler: "slurm",
    access: async () => {
      asked += 1;
      await new Promise((resolve) => setTimeout(resolve, 100));
      return { scheduler: "slurm", problem: null, nextStep: null };
    },
    drains: async () => [...drains.values()],
    look: async (name) =>
      name === "gpu-20" ? null : { name, isDown: false, drain: drains.get(name) ?? null },
    drain: async ({ name }, { reason }) => void drains.set(name, drainOf(name, reason)),
    undrain: async ({ name }) => void drains.delete(name),
  };
  return { scheduler, drains, drainOf, asked: () => asked };
}

it("leaves an existing drain unchanged and returns its reason", async () => {
  const { scheduler } = slurm();
  const { order } = await served([scheduler]);
  const drain = { reason: "new fans", node: "gpu-1" };
  expect(await order("gpu-1", "drain", { reason: "new fans" })).toMatchObject({
    status: 200,
    json: { changed: true, drain },
  });
  expect((await order("gpu-1", "drain", { reason: "again" })).json).toMatchObject({ changed: false, drain });
  expect((await order("gpu-1", "undrain")).json).toMatchObject({ changed: true, drain: null });
  expect((await order("gpu-1", "undrain")).json).toMatchObject({ changed: false, drain: null });
});

it("requires confirmation if the whole batch would drain more than 10% of the monitored nodes", async () => {
  const { scheduler, drains, drainOf } = slurm();
  // Unmonitored nodes do not count.
  for (const id of ["cpu-1", "cpu-2", "gpu-1"]) drains.set(id, drainOf(id, "old"));
  const { order } = await served([scheduler]);
  const refused = {
    status: 409,
    json: { code: "MANY_DRAINED", detail: "3 of 20 nodes would be out of service." },
  };
  expect(await order("gpu-2", "drain", { others: ["gpu-3"] })).toMatchObject(refused);
  expect((await order("gpu-2", "drain")).status).toBe(200);
  expect(await order("gpu-3", "drain")).toMatchObject(refused);
  expect((await order("gpu-3", "drain", { confirmed: true })).status).toBe(200);
});

it("says why a node cannot be drained", async () => {
  const { order } = await served([slurm().scheduler]);
  expect(await order("gpu-99", "drain")).toMatchObject({ status: 404, json: { code: "NODE_UNKNOWN" } });
  expect(await order("gpu-20", "drain")).toMatchObject({ status: 409, json: { code: "NODE_NOT_SCHEDULED" } });
  const other = await served([]);
  expect(await other.order("gpu-1", "drain")).toMatchObject({ status: 503, json: { code: "NO_SCHEDULER" } });
});

it("shares one scheduler permission check between concurrent requests", async () => {
  const { scheduler, asked } = slurm();
  const { get } = await served([scheduler]);
  const answers = await Promise.all([get(), get(), get()]);
  for (const { json } of answers) expect(json).toMatchObject({ schedulers: [{ problem: null }], drains: [] });
  expect(asked()).toBe(1);
  await get();
  expect(asked()).toBe(2);
});

it("resumes a node that is down in the scheduler, and reports if it stays down", async () => {
  const { scheduler, drainOf } = slurm();
  const down = { ...drainOf("gpu-1", "Not responding"), state: "down" };
  const resumed: string[] = [];
  const { order } = await served([
    {
      ...scheduler,
      look: async (name) => ({ name, isDown: true, drain: null, down }),
      undrain: async ({ name }) => void resumed.push(name),
    },
  ]);
  expect([(await order("gpu-1", "undrain")).json, resumed]).toMatchObject([{ drain: down }, ["gpu-1"]]);
});

it("reports that Slurm is missing if the nodes run Slurm jobs", async () => {
  const job = { kind: "slurm", id: "7", name: "", user: null, startedAt: null, omittedProcesses: 0 } as const;
  const { get } = await served([], [{ ...job, processes: [] }]);
  expect((await get()).json).toMatchObject({
    schedulers: [{ problem: expect.stringContaining("Slurm was not found") }],
  });
});
