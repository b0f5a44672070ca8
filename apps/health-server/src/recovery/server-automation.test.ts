import { applyProposal, missingProposals, proposalText, readDecisions } from "@ringrift/decisions/internal";
import { createFault, RingRiftError } from "@ringrift/protocol";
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

const pauseFor = (
  server: RecoveryServer,
  durationSeconds?: number,
  by: string = "on-call",
): Promise<unknown> => server.request("POST", "automation/pause", { by, durationSeconds });

it("drains once a pause has expired, although no majority can remove its record", async () => {
  const server = await serverWithFault();
  const until = Math.round(server.overview.wallSeconds()) + 600;
  const shown = async (): Promise<unknown> => [
    server.overview.status().automation?.pause?.until,
    server.overview.live(null).automation?.pause?.until,
    ...(await (await server.server.request("GET", "/metrics")).text())
      .split("\n")
      .flatMap((line) =>
        line.startsWith("ringrift_automation_pause") ? Number(line.split(" ").at(-1)) : [],
      ),
  ];
  expect(await pauseFor(server, 600)).toMatchObject({ pause: { until }, warnings: [] });
  await server.tick(10, 59);
  expect([server.slurm.isDrained("gpu-1"), await shown()]).toEqual([false, [until, until, until, 1]]);
  server.hasQuorum = false;
  await server.tick(10, 3);
  expect([server.slurm.isDrained("gpu-1"), await shown()]).toEqual([true, [undefined, undefined, 0]]);
  expect(server.overview.serializedDecisions()).toContain("pause");
  server.hasQuorum = true;
  await server.tick(30, 2);
  expect(server.overview.serializedDecisions()).not.toContain("pause");
});

it.each([
  [3600, 7200, "second", 7200],
  [3600, undefined, "second", undefined],
  [7200, 3600, "first", 7200],
  [undefined, 3600, "first", undefined],
])("of pauses for %s and %s seconds, the %s applies", async (first, second, by, seconds) => {
  const server = await RecoveryServer.create();
  await server.tick(2, 2);
  const at = Math.round(server.overview.wallSeconds());
  await pauseFor(server, first, "first");
  expect(await pauseFor(server, second, "second")).toMatchObject({
    pause: { by },
    warnings: by === "first" ? [expect.stringContaining("left unchanged")] : [],
  });
  expect(server.overview.operatorDecisions().pause?.until).toBe(seconds && at + seconds);
});

it.each([0, -1, 30 * 86_400 + 1])("rejects a pause for %d seconds", async (seconds) => {
  expect(await pauseFor(await RecoveryServer.create(), seconds)).toMatchObject({ status: 400 });
});

it("pauses under a leader of version 0.4.0, and reports what that leader cannot do", async () => {
  const server = await RecoveryServer.create();
  await pauseFor(server, 3600);
  server.applyProposal = (value, proposal) => {
    if ("until" in JSON.parse(proposal))
      throw new RingRiftError("Unknown key.", { code: "PROPOSAL_INVALID" });
    return proposal.includes('"pause"') && readDecisions(value).pause
      ? value
      : applyProposal(value, proposal);
  };
  const refusal = (text: string): object => ({ status: 409, detail: expect.stringContaining(text) });
  expect(await pauseFor(server, 7200)).toMatchObject(refusal("does not support a duration"));
  expect(await pauseFor(server)).toMatchObject(refusal("cannot extend"));
  await server.request("POST", "automation/resume");
  expect(await pauseFor(server)).toMatchObject({ status: 200, pause: { by: "on-call" } });
});

it("keeps a pause that was extended after the leader proposed to remove it", () => {
  const paused = applyProposal("", proposalText({ type: "pause", by: "", reason: "", at: 10, until: 20 }));
  const tidied = (at: number): string =>
    applyProposal(paused, proposalText({ type: "tidy", alerts: [], at }));
  expect([tidied(19), readDecisions(tidied(20)).pause]).toEqual([paused, undefined]);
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
