import {
  applyProposal,
  missingProposals,
  proposalText,
  readDecisions,
} from "@ringrift/orchestrator/internal";
import { createFault } from "@ringrift/protocol";
import { expect, it, vi } from "vitest";
import { actionCount, RecoveryServer, repairUntil, serverWithFault } from "./server-recovery.test.kit.ts";

const pause = (server: RecoveryServer, by: string = "on-call"): Promise<unknown> =>
  server.request("POST", "automation/pause", { by, reason: "fabric upgrade" });

/** Runs `change` during the last scheduler query before the next action. For a reboot, that follows the approval. */
function beforeLastQuery(server: RecoveryServer, count: number, change: () => unknown): void {
  const look = server.slurm.look.bind(server.slurm);
  vi.spyOn(server.slurm, "look").mockImplementation(async (name) => {
    if (count !== 2 || server.node.count("approve_reboot") > 0) await change();
    return await look(name);
  });
}

it.each([0, 1, 2, 3, 4])(
  "a pause after %d actions outlasts every timeout, and the repair then completes",
  async (count) => {
    const server = await serverWithFault();
    await repairUntil(server, count);
    await pause(server);
    await repairUntil(server, 5, 600);
    expect(actionCount(server)).toBe(count);
    await server.request("POST", "automation/resume");
    await repairUntil(server, 5);
    await server.tick(2);
    expect(server.overview.recovery().repairs).toMatchObject([{ state: "completed" }]);
    expect(server.node.reboots).toBe(1);
  },
);

it.each([0, 1, 2, 3, 4])("a pause during the scheduler query before action %d prevents it", async (count) => {
  const server = await serverWithFault();
  await repairUntil(server, count);
  beforeLastQuery(server, count, () => pause(server));
  await repairUntil(server, 5);
  expect(actionCount(server)).toBe(count);
});

it.each([0, 1, 2, 3, 4])(
  "a leader that may be missing a pause starts nothing after %d actions",
  async (count) => {
    const server = await serverWithFault();
    await repairUntil(server, count);
    server.confirmDecisions(false);
    await repairUntil(server, 5);
    expect(actionCount(server)).toBe(count);
    server.confirmDecisions(true);
    await repairUntil(server, 5);
    expect(actionCount(server)).toBe(5);
  },
);

it.each([0, 1, 2, 3, 4])("a pause after %d actions outlasts a leader change", async (count) => {
  const server = await serverWithFault();
  await repairUntil(server, count);
  await pause(server);
  server.elect();
  await repairUntil(server, 5, 60);
  expect(actionCount(server)).toBe(count);
});

it.each(
  [0, 1, 2, 3, 4].flatMap(
    (count) =>
      [
        [count, "loses its lease"],
        [count, "is suspended"],
        [count, "may be missing a pause"],
      ] as const,
  ),
)("action %d does not start if, during its scheduler query, the leader %s", async (count, change) => {
  const server = await serverWithFault();
  await repairUntil(server, count);
  beforeLastQuery(server, count, () => {
    if (change === "loses its lease") server.hasLease = false;
    else if (change === "is suspended") server.isWaking = true;
    else server.confirmDecisions(false);
  });
  await repairUntil(server, 5);
  expect(actionCount(server)).toBe(count);
});

it("keeps the first pause's author, and explains a skipped drain", async () => {
  const server = await serverWithFault();
  await pause(server);
  expect(await pause(server, "second")).toMatchObject({ pause: { by: "on-call", reason: "fabric upgrade" } });
  await server.tick(10);
  expect(server.overview.recovery().undrained).toMatchObject([{ node: "gpu-1", why: "paused" }]);
  expect(await (await server.server.request("GET", "/metrics")).text()).toMatch(
    /^ringrift_automation_paused\S* 1$/m,
  );
});

it("pauses although the replicated state is full, and restores a pause that new servers lack", () => {
  const full = JSON.stringify({ filler: "x".repeat(31_700) });
  const paused = applyProposal(full, proposalText({ type: "pause", by: "", reason: "", at: 1 }));
  expect(readDecisions(missingProposals(paused, "").reduce(applyProposal, "")).pause?.at).toBe(1);
});

it.each([
  ["label: rack=r2", true, 1, 1],
  ["label: rack=r3", false, 0, 0],
  ["label: rack=r3, elsewhere: act", true, 0, 0],
  ['nodes: "gpu-[1-2]"', true, 1, 2],
  ["nodes: gpu-2", false, 0, 1],
  ["nodes: gpu-2, label: rack=r2", false, 0, 0],
])("a repair policy with %s drains: %s, and reboots %d times", async (scope, isDrained, reboots, matched) => {
  const server = await serverWithFault(`gpu_lost: { recovery: repair, ${scope} }`);
  server.node.report({ labels: { rack: "r2" } });
  await server.tick(10, 8);
  expect([server.slurm.isDrained("gpu-1"), server.node.reboots]).toEqual([isDrained, reboots]);
  expect(server.overview.recovery().policies?.[0]).toMatchObject({ kinds: ["gpu_lost"], matched });
});

it("does not reboot a node that has left the scope since its drain", async () => {
  const server = await serverWithFault();
  await repairUntil(server, 2);
  server.loadRules("gpu_lost: { recovery: repair, nodes: gpu-2 }");
  await server.tick(10, 8);
  expect(server.node.reboots).toBe(0);
});

it.each([
  ["label: rack=r2, severity: info", "limits only recovery"],
  ["recovery: repair, elsewhere: act", "requires nodes or label"],
  ["recovery: act, nodes: a, elsewhere: repair", "expected advise or drain"],
  ["recovery: repair, label: r2", "expected a label"],
  ["recovery: repair, nodes: ''", "must be a string"],
])("rejects the policy %s", async (fields, message) => {
  const server = await RecoveryServer.create();
  expect(() => server.loadRules(`gpu_lost: { ${fields} }`)).toThrow(message);
});

it("waits to rule out a shared incident under a scoped policy too", async () => {
  const server = await RecoveryServer.create();
  server.loadRules("port_down: { recovery: repair, label: rack=r2 }");
  await server.tick(600);
  const fault = { ...createFault("port_down", "port:mlx5_0/1", "Port mlx5_0/1 is down"), signs: 2 };
  const rebootsAt = async (ageSeconds: number): Promise<unknown> => {
    server.node.report({ labels: { rack: "r2" }, state: "unhealthy", faults: [{ ...fault, ageSeconds }] });
    await server.tick(10, 8);
    return [server.slurm.isDrained("gpu-1"), server.node.reboots];
  };
  expect([await rebootsAt(60), await rebootsAt(400)]).toEqual([
    [true, 0],
    [true, 1],
  ]);
});

it("warns that drains and reboots are suspended until a new leader's wait is over", async () => {
  const server = await RecoveryServer.create();
  const warnings = (): unknown => server.overview.status().automation?.warnings;
  server.loadRules("gpu_lost: { recovery: repair }");
  await server.tick(65, 2);
  expect(warnings()).toEqual([expect.stringMatching(/suspended: the leader has changed.* 8 min/)]);
  expect(JSON.stringify(server.overview.toSave())).not.toContain("suspended");
  await server.tick(250, 2);
  expect(warnings()).toEqual([]);
});
