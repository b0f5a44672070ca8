import { member } from "@ringrift/cluster-state/test-kit";
import { SchedulerConnection } from "@ringrift/scheduler/internal";
import { expect, it, onTestFinished, vi } from "vitest";
import { RecoveryServer, serverWithFault } from "./server-recovery.test.kit.ts";

type Change = (server: RecoveryServer) => unknown;

const deposed: [string, Change][] = [
  ["the lease has expired", (server) => Object.assign(server, { hasLease: false })],
  ["another server leads", (server) => server.elect("server-2")],
  ["no server leads", (server) => server.elect(null)],
  ["it has just resumed from a suspension", (server) => Object.assign(server, { isWaking: true })],
];

it.each([
  ["gpu_lost: { recovery: repair }", true, 1],
  ["gpu_lost: { recovery: act }", true, 0],
  ["gpu_lost: { recovery: act }\n  drive_missing: { recovery: repair }", true, 0],
  ["gpu_lost: { recovery: advise }", false, 0],
  ["gpu_lost: critical", false, 0],
  ["drive_missing: { recovery: repair }", false, 0],
  ["", false, 0],
])(
  "with the rules %j, a lost GPU drains the node: %s, and reboots it %d times",
  async (rules, isDrained, reboots) => {
    const server = await serverWithFault(rules);
    await server.tick(10, 8);
    expect([server.slurm.isDrained("gpu-1"), server.node.reboots]).toEqual([isDrained, reboots]);
    expect([server.slurm.isDrained("gpu-2"), server.peer.orders]).toEqual([false, []]);
  },
);

it.each([
  ["gpu-1.lab", ["gpu-1"], 200],
  ["gpu-2.lab", [], 409],
])(
  "%s uses its short name only if no other agent has it, even a retired one",
  async (id, drained, status) => {
    const server = await serverWithFault("gpu_lost: { recovery: act }", id);
    server.overview.orchestrator.retire("gpu-2", "new fans");
    await server.tick(10, 2);
    expect((await server.slurm.drains()).map(({ node }) => node)).toEqual(drained);
    expect(await server.request("POST", `nodes/${id}/drain`)).toMatchObject({ status });
  },
);

it("requires confirmation for the second manual drain in a small cluster", async () => {
  const server = await RecoveryServer.create();
  expect(await server.request("POST", "nodes/gpu-1/drain")).toMatchObject({ status: 200 });
  expect(await server.request("POST", "nodes/gpu-2/drain")).toMatchObject({ code: "MANY_DRAINED" });
  expect(server.slurm.isDrained("gpu-2")).toBe(false);
});

it.each(deposed)("does not drain if %s", async (_, change) => {
  const server = await serverWithFault();
  change(server);
  await server.tick(600, 2);
  expect(server.slurm.isDrained("gpu-1")).toBe(false);
});

it("drains right after its election, but reboots only after 10 minutes", async () => {
  const server = await serverWithFault();
  server.elect("server-1");
  await server.tick(2, 2);
  expect(server.slurm.isDrained("gpu-1")).toBe(true);
  await server.tick(59, 10);
  expect(server.node.reboots).toBe(0);
  await server.tick(2, 5);
  expect(server.node.reboots).toBe(1);
});

it.each<[string, Change, number?]>([
  ["nothing changes", () => undefined, 1],
  ...deposed,
  ["the rules are reloaded with act", (server) => server.loadRules("gpu_lost: { recovery: act }")],
  ["the rules are reloaded empty", (server) => server.loadRules("")],
  [
    "a server has the node's boot ID",
    (server) => {
      server.others.push(member("server-2", { role: "server" }));
      server.overview.tick();
      server.report("server-2", { bootId: server.node.health().bootId });
    },
  ],
  ["a server has the node's address", (server) => Object.assign(server, { serverUrl: "ws://gpu-1/mesh" })],
])("reboots a drained node only while every precondition holds: %s", async (_, change, reboots = 0) => {
  const server = await serverWithFault();
  await server.tick(10, 3);
  expect(server.node.orders).toMatchObject([{ type: "save_evidence" }]);
  change(server);
  await server.tick(600, 2);
  expect([server.node.count("approve_reboot"), server.node.reboots]).toEqual([reboots, reboots]);
});

it("does not reboot within 10 minutes of a reelection", async () => {
  const server = await serverWithFault();
  await server.tick(10, 3);
  server.elect("server-1");
  await server.tick(598);
  expect(server.node.reboots).toBe(0);
  await server.tick(2);
  expect(server.node.reboots).toBe(1);
});

it.each([
  ["passed", false],
  ["failed", true],
  ["could_not_test", true],
] as const)(
  "after a reboot and the validation outcome %s, the node remains drained: %s",
  async (outcome, isDrained) => {
    const server = await serverWithFault();
    await server.tick(10, 6);
    server.node.boot();
    await server.tick(30, 3);
    server.node.finishValidation(outcome);
    await server.tick(30, 3);
    expect([server.node.reboots, server.slurm.isDrained("gpu-1")]).toEqual([1, isDrained]);
  },
);

it.each([
  ["server-1", ["validate", "renew", "abort"]],
  ["server-2", ["validate"]],
])("supervises a validation only as the leader (leader: %s)", async (leaderId, orders) => {
  const server = await RecoveryServer.create();
  server.elect(leaderId);
  // Operators validate retired nodes before they return them.
  server.overview.orchestrator.retire("gpu-1", "new fans");
  server.slurm.set("gpu-1", "validation");
  await server.tick(2);
  await server.request("POST", "nodes/gpu-1/validate");
  await server.tick(2);
  server.slurm.set("gpu-1", null);
  await server.tick(2);
  expect(server.node.orders.map(({ type }) => type)).toEqual(orders);
});

it.each([
  ["repair", true],
  ["act", false],
])("with the policy %s, warns about Slurm's reboot settings: %s", async (policy, warns) => {
  const server = await serverWithFault(`gpu_lost: { recovery: ${policy} }\n  swap_low: info`);
  expect(JSON.stringify(await server.request("GET", "drains")).includes("rebootWarnings")).toBe(warns);
});

it.each([
  ["act", true],
  ["advise", true],
  ["off", false],
])("with requeue: %s, warns about Slurm's restart settings: %s", async (mode, warns) => {
  const server = await serverWithFault(`swap_low: info\nrequeue: "${mode}"`);
  expect(JSON.stringify(await server.request("GET", "drains")).includes("MinJobAge")).toBe(warns);
});

it.each<[string, Change, boolean?]>([["nothing changes", () => undefined, true], ...deposed])(
  "publishes node conditions only as the current leader: %s",
  async (_, change, publishes = false) => {
    const detection = vi.spyOn(SchedulerConnection.prototype, "detectSlurm");
    onTestFinished(() => detection.mockRestore());
    const server = await RecoveryServer.create("gpu-1", { RINGRIFT_KUBERNETES_CONDITIONS: "true" });
    const { nodeApi } = detection.mock.contexts[0] as SchedulerConnection;
    const list = vi.spyOn(nodeApi, "list").mockRejectedValue(new Error("No API server."));
    change(server);
    await server.tick(60, 2);
    expect(list.mock.calls.length > 0).toBe(publishes);
  },
);

it("a single server drains nothing until it can read its record of earlier actions", async () => {
  const server = await serverWithFault();
  server.disk.readProblem = "Input/output error.";
  await server.tick(10, 12);
  expect(server.slurm.isDrained("gpu-1")).toBe(false);
  expect(server.overview.recovery().undrained).toMatchObject([
    { reason: expect.stringContaining("cluster.json") },
  ]);
  server.disk.readProblem = null;
  await server.tick(10, 7);
  expect(server.slurm.isDrained("gpu-1")).toBe(true);
});

it("one of several servers drains although it cannot read its own record", async () => {
  const server = await serverWithFault();
  server.hasOtherServers = true;
  server.disk.readProblem = "Input/output error.";
  await server.tick(10, 12);
  expect(server.slurm.isDrained("gpu-1")).toBe(true);
});

it.each([
  [null, ["gpu-1"]],
  ["server-2", []],
])("applies a listing only within its term (elected meanwhile: %s)", async (leaderId, drained) => {
  const server = await RecoveryServer.create();
  server.slurm.set("gpu-1", "new fans");
  const list = server.slurm.drains.bind(server.slurm);
  vi.spyOn(server.slurm, "drains").mockImplementation(async () => {
    if (leaderId !== null) server.elect(leaderId);
    return await list();
  });
  await server.tick(20, 2);
  expect(server.overview.recovery().drains.map(({ node }) => node)).toEqual(drained);
});
