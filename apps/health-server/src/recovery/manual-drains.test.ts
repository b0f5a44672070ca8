import { RingRiftError } from "@ringrift/protocol";
import { expect, it, vi } from "vitest";
import {
  actionCount,
  type RecoveryServer,
  repairOverriding as repair,
  repairUntil,
  serverWithFault,
} from "./server-recovery.test.kit.ts";

const drain = (server: RecoveryServer, reason: string = "hold for vendor"): Promise<unknown> =>
  server.request("POST", "nodes/gpu-1/drain", { reason });
const cancel = (server: RecoveryServer): Promise<unknown> =>
  server.request("POST", "nodes/gpu-1/repair/cancel", { by: "on-call" });
const commands = { drain, cancel };

/** The node recovers and passes any validation, and a new leader takes over. Nothing may happen to it. */
async function expectHeld(server: RecoveryServer): Promise<void> {
  const before = actionCount(server);
  for (const seconds of [10, 100]) {
    for (let step = 0; step < 8; step += 1) {
      if (server.node.reboots > 0 && server.node.health().faults.length > 0) server.node.boot();
      if (server.node.count("validate") > 0) server.node.finishValidation("passed");
      await server.tick(seconds);
    }
    server.node.recover();
    server.elect();
  }
  expect([(await server.slurm.look("gpu-1"))?.drain?.alert, actionCount(server)]).toEqual([null, before]);
}

it.each(
  [1, 2, 3, 4].flatMap(
    (count) =>
      [
        ["drain", count],
        ["cancel", count],
      ] as const,
  ),
)("%s ends an automatic repair after %d actions, and holds the node", async (command, count) => {
  const server = await serverWithFault();
  await repairUntil(server, count);
  await server.tick(1);
  const warning = [undefined, undefined, undefined, /requested a reboot/, /validation is still running/][
    count
  ];
  const response = await commands[command](server);
  expect(response).toMatchObject({ changed: true, drain: { alert: null } });
  expect((response as { warnings?: unknown }).warnings).toEqual(warning && [expect.stringMatching(warning)]);
  await expectHeld(server);
  expect(server.overview.recovery().repairs).toMatchObject([{ state: "canceled" }]);
});

it.each(
  ["", "gpu_lost: { recovery: act }", "gpu_lost: { recovery: repair }", "new fans"].flatMap(
    (start) =>
      [
        ["drain", start],
        ["cancel", start],
      ] as const,
  ),
)("%s ends a manual repair that began with %j, and no policy continues it", async (command, start) => {
  const server = await serverWithFault(start === "new fans" ? "" : start);
  if (start === "new fans") server.slurm.set("gpu-1", start);
  await server.tick(10);
  await repair(server);
  await server.tick(2);
  const canceled = command === "drain" ? { canceledRepair: true } : {};
  expect(await commands[command](server)).toMatchObject({ changed: true, ...canceled });
  expect(server.overview.operatorDecisions().repairs?.size).toBe(0);
  await expectHeld(server);
  expect([server.node.reboots, server.overview.recovery().drains[0]?.reason === "new fans"]).toEqual([
    0,
    start === "new fans",
  ]);
});

it.each([
  ["hold for vendor", null],
  ["hold for vendor", "Kill task failed"],
  ["Kill task failed", "Kill task failed"],
  ["Not responding", null],
  ["ringrift-manual-repair", null],
])(
  "a drain for %j takes over an automatic one whose reason Slurm changed to %j",
  async (reason, slurmReason) => {
    const server = await serverWithFault("gpu_lost: { recovery: act }");
    await server.tick(10);
    if (slurmReason !== null) server.slurm.set("gpu-1", slurmReason);
    expect(await drain(server, reason)).toEqual(expect.not.objectContaining({ canceledRepair: true }));
    expect(await drain(server, "again")).toMatchObject({
      changed: false,
      drain: { reason: expect.stringContaining(reason) },
    });
    await expectHeld(server);
  },
);

it.each([
  ["server-1", false],
  [null, true],
])("keeps a drain by Slurm only if it cannot have been automatic (leader: %s)", async (leader, changed) => {
  const server = await serverWithFault("");
  server.slurm.set("gpu-1", "Kill task failed");
  server.elect(leader);
  await server.tick(10);
  const response = drain(server);
  await server.tick(1, 4);
  expect(await response).toMatchObject({ changed });
});

it("records who canceled a repair in the drain", async () => {
  const server = await serverWithFault();
  await server.tick(10);
  expect(await cancel(server)).toMatchObject({ drain: { by: "on-call" } });
});

it("leaves an automatic drain without a repair to its policy after a cancellation", async () => {
  const server = await serverWithFault("gpu_lost: { recovery: act }");
  await server.tick(10);
  expect([await cancel(server), actionCount(server)]).toMatchObject([{ changed: false }, 1]);
});

it.each([
  ["", 200],
  ["gpu_lost: { recovery: repair }", 409],
])("while Slurm is down, a cancellation under the rules %j responds with %d", async (rules, status) => {
  const server = await serverWithFault(rules);
  await server.tick(10);
  await repair(server);
  await server.tick(2);
  vi.spyOn(server.slurm, "look").mockRejectedValue(new RingRiftError("Down.", { code: "SCHEDULER_FAILED" }));
  expect(await cancel(server)).toMatchObject({ status });
});

it.each([
  [null, 200],
  ["new fans", 409],
])(
  "without a quorum, a drain during a manual repair (earlier drain: %s) responds with %d",
  async (earlier, status) => {
    const server = await serverWithFault("");
    server.slurm.set("gpu-1", earlier);
    await repair(server);
    server.hasQuorum = false;
    expect(await drain(server)).toMatchObject({ status });
  },
);

it.each([0, 1, 2, 3, 4])(
  "a drain wins over action %d, whose scheduler query has already been served",
  async (count) => {
    const server = await serverWithFault();
    await repairUntil(server, count);
    const look = server.slurm.look.bind(server.slurm);
    let actions: number | undefined;
    const spy = vi.spyOn(server.slurm, "look").mockImplementation(async (name) => {
      const outdated = await look(name);
      if (count === 2 && server.node.count("approve_reboot") === 0) return outdated;
      spy.mockRestore();
      await drain(server);
      actions = actionCount(server);
      return outdated;
    });
    await repairUntil(server, 9);
    expect(actionCount(server)).toBe(actions);
    await expectHeld(server);
  },
);

it.each(["drain", "undrain"] as const)(
  "a drain on a follower wins over the leader's %s that is in flight",
  async (change) => {
    const server = await serverWithFault("gpu_lost: { recovery: act }");
    if (change === "undrain") await server.tick(10);
    server.elect("server-2");
    await server.tick(2);
    const response = drain(server);
    await server.tick(0.5, 2);
    const node = { name: "gpu-1", drain: null, isDown: false };
    await server.slurm[change](node, { alert: "k3f9x2m1aa", by: "", reason: "Xid 79" });
    await server.tick(1, 6);
    expect(await response).toMatchObject({ drain: { alert: null, reason: "hold for vendor" } });
    expect((await server.slurm.look("gpu-1"))?.drain?.reason).toBe("hold for vendor");
  },
);

it("a cancellation on a follower wins over the undrain that ends a manual repair", async () => {
  const server = await serverWithFault("");
  await repair(server);
  server.elect("server-2");
  const response = cancel(server);
  await server.tick(0.5, 2);
  server.slurm.set("gpu-1", null);
  await server.tick(1, 6);
  expect([await response, server.slurm.isDrained("gpu-1")]).toMatchObject([{ changed: true }, true]);
});

it("fails if the drain cannot be taken over", async () => {
  const server = await serverWithFault();
  await server.tick(10);
  vi.spyOn(server.slurm, "drain").mockResolvedValue();
  expect(await drain(server)).toMatchObject({ status: 409, code: "NODE_CHANGED" });
});

it.each<[string, boolean, (server: RecoveryServer) => unknown]>([
  ["nothing else changes", true, () => undefined],
  [
    "the first attempt fails",
    true,
    ({ slurm }) => vi.spyOn(slurm, "drain").mockRejectedValueOnce(new Error("Busy.")),
  ],
  ["the node was undrained", false, ({ slurm }) => slurm.amend("gpu-1", { state: "rebooting" })],
  ["the timeout is that of a later reboot", false, ({ node }) => node.boot()],
])(
  "if Slurm drops an operator's drain when a repair's reboot times out and %s, it is restored: %s",
  async (_, isRestored, change) => {
    const server = await serverWithFault();
    await repairUntil(server, 3);
    await drain(server);
    await server.tick(10);
    change(server);
    await server.tick(10);
    server.slurm.amend("gpu-1", { reason: "hold for vendor : reboot timed out", state: "down" });
    await server.tick(2, isRestored ? 2 : 10);
    expect((await server.slurm.look("gpu-1"))?.drain?.alert).toBe(isRestored ? null : undefined);
  },
);

it.each([
  [" - hold for vendor", true],
  [" : hold for vendor", true],
  [" : Not responding", false],
])("appending %j to the reason in Slurm takes over the drain: %s", async (text, isHeld) => {
  const server = await serverWithFault();
  await repairUntil(server, 2);
  server.slurm.amend("gpu-1", { reason: `${server.overview.recovery().drains[0]?.reason}${text}` });
  await server.tick(10);
  await repairUntil(server, 5);
  expect(actionCount(server)).toBe(isHeld ? 2 : 5);
});

it.each([
  ["timer", { changed: true }],
  ["reboot", { changed: false, warnings: [expect.stringContaining("scontrol cancel_reboot gpu-1")] }],
] as const)("responds to a drain that Slurm ends after a %s with %j", async (resumesAfter, expected) => {
  const server = await serverWithFault("");
  server.slurm.set("gpu-1", "kernel update");
  const found = (await server.slurm.look("gpu-1")) ?? expect.fail();
  await server.tick(2);
  vi.spyOn(server.slurm, "look").mockResolvedValueOnce({ ...found, resumesAfter });
  expect(await drain(server)).toMatchObject(expected);
});

it("takes over a manual repair's drain whose reason Slurm has replaced", async () => {
  const server = await serverWithFault("");
  await repair(server);
  server.slurm.set("gpu-1", "Kill task failed");
  await server.tick(10);
  expect(await drain(server)).toMatchObject({ canceledRepair: true, drain: { reason: "hold for vendor" } });
});

it("warns of a reboot that the agent has approved, before the leader has recorded it", async () => {
  const server = await serverWithFault();
  await repairUntil(server, 2);
  const { bootId, faults } = server.node.health();
  const alert = server.overview.recovery().repairs?.[0]?.alert ?? "";
  server.report("gpu-1", { bootId, faults, maintenance: { reboot: { alert } } });
  expect(await drain(server)).toMatchObject({ warnings: [expect.stringContaining("requested a reboot")] });
});

it("keeps the failure of a repair under a manual drain, which does nothing by itself", async () => {
  const server = await serverWithFault("");
  server.slurm.set("gpu-1", "new fans");
  await repair(server);
  await server.tick(10, 7);
  server.node.boot();
  await server.tick(10, 3);
  server.node.finishValidation("failed");
  await server.tick(10);
  expect(await drain(server)).toMatchObject({ changed: false });
  await server.tick(10, 2);
  expect(server.overview.recovery().repairs).toMatchObject([{ state: "failed" }]);
});

it.each([
  [null, { status: 409, code: "NODE_CHANGED" }],
  ["k3f9x2m1aa", { changed: true, drain: { reason: "hold for vendor" } }],
])("if a drain for the alert %s comes first, responds with %j", async (alert, expected) => {
  const server = await serverWithFault("");
  await server.tick(2);
  vi.spyOn(server.slurm, "drain").mockImplementationOnce(async (node) => {
    await server.slurm.drain(node, { alert, by: "", reason: "first" });
    throw new RingRiftError("Modified concurrently.", { code: "NODE_CHANGED" });
  });
  expect(await drain(server)).toMatchObject(expected);
});
