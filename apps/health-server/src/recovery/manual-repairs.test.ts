import { applyProposal, proposalText } from "@ringrift/decisions/internal";
import { createFault } from "@ringrift/protocol";
import type { Repair } from "@ringrift/protocol/internal";
import { expect, it, vi } from "vitest";
import { RecoveryServer, repairOverriding, serverWithFault } from "./server-recovery.test.kit.ts";

type Change = (server: RecoveryServer) => unknown;

const repair = (server: RecoveryServer): Promise<unknown> =>
  server.request("POST", "nodes/gpu-1/repair", { by: "on-call" });
const latest = ({ overview }: RecoveryServer): Repair | undefined => overview.recovery().repairs?.at(-1);

function drainThreeTimes({ overview }: RecoveryServer): void {
  const drainedAt = [1, 2, 3].map((days) => overview.wallSeconds() - days * 86_400);
  overview.setRecovery(
    { ...overview.recovery(), past: [{ node: "gpu-1", drainedAt, backAt: null, byPerson: false }] },
    [],
  );
}

async function finish(server: RecoveryServer, outcome: "passed" | "failed" = "passed"): Promise<void> {
  await server.tick(10, 7);
  server.node.boot();
  await server.tick(10, 3);
  server.node.finishValidation(outcome);
  await server.tick(20, 7);
}

it.each([
  ["", 0],
  ["gpu_lost: { recovery: act }", 1],
  ["gpu_lost: { recovery: repair }", 1],
])(
  "with the rules %j, reboots once and returns the node despite a pause and a silence",
  async (rules, counted) => {
    const server = await serverWithFault(rules);
    await server.tick(10, 2);
    await server.request("POST", "automation/pause");
    await server.request("POST", "silences", { node: "gpu-1", durationSeconds: 3600 });
    expect([await repair(server), await repair(server)]).toMatchObject([
      { changed: true },
      { changed: false },
    ]);
    await finish(server);
    expect(latest(server)).toMatchObject({ state: "completed", manual: { by: "on-call" } });
    expect([server.node.reboots, server.slurm.isDrained("gpu-1")]).toEqual([1, false]);
    expect(server.overview.recovery().past.flatMap(({ drainedAt }) => drainedAt)).toHaveLength(counted);
    expect(server.overview.operatorDecisions().repairs?.size).toBe(0);
  },
);

it("never writes to an operator's earlier drain", async () => {
  const server = await serverWithFault("");
  server.slurm.set("gpu-1", "new fans");
  await repairOverriding(server);
  server.slurm.amend("gpu-1", { reason: "new fans : reboot issued", by: "slurm" });
  await finish(server);
  expect([latest(server)?.state, latest(server)?.steps.at(-1)?.state]).toEqual(["completed", "skipped"]);
  expect(server.slurm.calls.filter(({ act }) => act.endsWith("drain"))).toEqual([]);
  expect([server.node.reboots, server.overview.operatorDecisions().repairs?.size]).toEqual([1, 0]);
});

it("restores an earlier drain that Slurm dropped at its reboot timeout", async () => {
  const server = await serverWithFault("");
  server.slurm.set("gpu-1", "new fans");
  await repairOverriding(server);
  await server.tick(10, 7);
  server.slurm.amend("gpu-1", { reason: "new fans : reboot timed out", state: "down" });
  await finish(server);
  expect([latest(server)?.state, (await server.slurm.look("gpu-1"))?.drain?.alert]).toEqual([
    "completed",
    null,
  ]);
});

it("waits for planned maintenance to end before it returns the node", async () => {
  const server = await serverWithFault("");
  await repair(server);
  await server.request("POST", "silences", { node: "gpu-1", durationSeconds: 3600, endsWithDrain: true });
  await finish(server);
  await server.tick(600, 4);
  expect([latest(server)?.state, server.slurm.isDrained("gpu-1")]).toEqual(["running", true]);
  await server.tick(600, 4);
  expect(latest(server)?.state).toBe("completed");
});

it("does not reboot again when it continues an automatic repair", async () => {
  const server = await serverWithFault();
  await server.tick(10, 8);
  await repair(server);
  await finish(server);
  expect([server.node.reboots, latest(server)?.state]).toEqual([1, "completed"]);
});

it("leaves a node drained after a failed validation, and can be started again", async () => {
  const server = await serverWithFault("");
  await repair(server);
  await finish(server, "failed");
  expect([latest(server)?.state, server.slurm.isDrained("gpu-1")]).toEqual(["failed", true]);
  await repair(server);
  expect(await server.request("GET", "nodes/gpu-1")).toMatchObject({ repair: { state: "running" } });
  await finish(server);
  expect([server.node.reboots, server.slurm.isDrained("gpu-1")]).toEqual([2, false]);
});

it.each([null, "new fans"])(
  "holds a node whose hardware error the reboot only hid (earlier drain: %s)",
  async (drain) => {
    const server = await serverWithFault("");
    server.slurm.set("gpu-1", drain);
    server.node.report({
      faults: [{ ...createFault("hardware_error", "memory", "uncorrectable error"), ageSeconds: 100 }],
    });
    await repairOverriding(server);
    await server.tick(10, 7);
    server.node.boot();
    await server.tick(20, 7);
    expect([latest(server)?.state, server.slurm.isDrained("gpu-1")]).toEqual(["failed", true]);
    expect(server.overview.alerts()?.map(({ kind }) => kind)).toContain("inspection_required");
  },
);

it.each<[string, Change, number?]>([
  ["nothing changes", () => undefined, 1],
  ["a new leader is elected", (server) => server.elect(), 1],
  ["the replicated state is unconfirmed", (server) => server.confirmDecisions(false)],
  ["a server moves to the host", (server) => Object.assign(server, { serverUrl: "ws://gpu-1/mesh" })],
  ["its drain turns out to be the third in 28 days", drainThreeTimes],
  ["a job is running", ({ slurm }) => slurm.jobs.set("gpu-1", ["7"])],
  ["the node has rebooted by itself", ({ node }) => node.boot()],
  ["it is canceled", (server) => server.request("POST", "nodes/gpu-1/repair/cancel")],
  ["the node is undrained", ({ slurm }) => slurm.set("gpu-1", null)],
  ["an operator replaces the drain", ({ slurm }) => slurm.set("gpu-1", "do not reboot")],
  [
    "6 nodes were rebooted in the last hour",
    ({ overview }) => {
      const done = {
        alert: "a",
        kind: null,
        state: "completed",
        rebootAt: overview.wallSeconds(),
        steps: [],
      } as const;
      overview.setRecovery(
        { ...overview.recovery(), repairs: [..."abcdef"].map((node) => ({ ...done, node })) },
        [],
      );
    },
  ],
])("reboots only while it is safe: %s", async (_, change, reboots = 0) => {
  const server = await serverWithFault("");
  await repair(server);
  await server.tick(2, 2);
  await change(server);
  await server.tick(10, 8);
  expect(server.node.reboots).toBe(reboots);
});

it("does not apply an old request to a later drain with the same reason", async () => {
  const server = await serverWithFault("");
  server.slurm.set("gpu-1", "new fans");
  await repairOverriding(server);
  server.slurm.set("gpu-1", null);
  await server.tick(10, 2);
  server.slurm.set("gpu-1", "new fans");
  await server.tick(10, 8);
  expect(server.node.orders).toEqual([]);
});

it.each<[string, Change]>([
  ["A health-server runs", (server) => Object.assign(server, { serverUrl: "ws://gpu-1/mesh" })],
  ["retired", (server) => server.request("POST", "nodes/gpu-1/retire")],
  ["scheduler state is", ({ slurm }) => [slurm.set("gpu-1", ""), slurm.amend("gpu-1", { state: "down" })]],
  ["needs a leader", (server) => server.elect(null)],
  ["2 of 2 nodes would be out of service", ({ slurm }) => slurm.set("gpu-2", "new fans")],
  ["drain 3 in 28 days", drainThreeTimes],
])("refuses before it drains: %s", async (reason, change) => {
  const server = await serverWithFault("");
  await change(server);
  await server.tick(10);
  expect(JSON.stringify(await repair(server))).toContain(reason);
  expect(server.slurm.calls.filter(({ act }) => act === "drain")).toEqual([]);
});

it("refuses before it drains if the replicated state is full", async () => {
  const server = await serverWithFault("");
  await server.tick(2);
  server.confirmDecisions(true, JSON.stringify({ filler: "x".repeat(32_700) }));
  expect([await repair(server), server.slurm.isDrained("gpu-1")]).toMatchObject([{ status: 409 }, false]);
});

it("counts the other nodes of a batch toward the limit", async () => {
  const server = await serverWithFault("");
  await server.tick(2);
  expect(await server.request("POST", "nodes/gpu-1/repair", { others: ["gpu-2"] })).toMatchObject({
    code: "MANY_DRAINED",
  });
});

it("starts no repair if an operator replaces its new drain at once", async () => {
  const server = await serverWithFault("");
  await server.tick(2);
  vi.spyOn(server.slurm, "drain").mockImplementation(async () => server.slurm.set("gpu-1", "do not reboot"));
  expect(await repair(server)).toMatchObject({ code: "NODE_CHANGED" });
  expect(server.overview.operatorDecisions().repairs?.size ?? 0).toBe(0);
});

it("a request for a node in service never revives the previous one", async () => {
  const server = await serverWithFault("");
  await repair(server);
  server.slurm.set("gpu-1", null);
  server.hasQuorum = false;
  await repair(server);
  expect(server.slurm.isDrained("gpu-1")).toBe(false);
});

it("continues after a new leader has briefly lacked the request", async () => {
  const server = await serverWithFault("");
  await repair(server);
  await server.tick(2, 2);
  const value = server.overview.serializedDecisions();
  for (const confirmed of [true, false]) server.confirmDecisions(confirmed, "");
  server.elect();
  await server.tick(10, 3);
  server.confirmDecisions(true, value);
  await finish(server);
  expect([server.node.reboots, latest(server)?.state]).toEqual([1, "completed"]);
});

it.each([
  ["Kill task failed", "gpu_lost: { recovery: act }", false],
  ["Kill task failed", "", true],
])(
  "with the reason %j under the rules %j, a repair keeps the drain: %s",
  async (reason, rules, keepsDrain) => {
    const server = await serverWithFault(rules);
    await server.tick(10);
    server.slurm.set("gpu-1", reason);
    expect(await repairOverriding(server)).toMatchObject({ drain: { manualRepair: { keepsDrain } } });
    await finish(server);
    expect([server.node.reboots, server.slurm.isDrained("gpu-1")]).toEqual([1, keepsDrain]);
  },
);

it.each<[string, object]>([
  ["marks the node down", { state: "down" }],
  ["replaces an automatic drain with the same text", { alert: null }],
])("a repair ends if an operator %s", async (_, fields) => {
  const server = await serverWithFault("gpu_lost: { recovery: act }");
  await server.tick(10);
  await repair(server);
  await server.tick(2, 2);
  server.slurm.amend("gpu-1", fields);
  await server.tick(10, 8);
  expect([server.node.reboots, latest(server)?.state]).toEqual([0, "canceled"]);
});

it("asks the client to retry until a restarted server has the node's report", async () => {
  const server = await RecoveryServer.create();
  await server.step(1, () => undefined);
  expect(await repair(server)).toMatchObject({ status: 503, code: "REPORT_PENDING" });
  await server.step(1, () => server.report("gpu-1", { full: false }));
  expect(await repair(server)).toMatchObject({ status: 503, code: "REPORT_PENDING" });
  await server.tick(1);
  expect(await repair(server)).toMatchObject({ changed: true });
});

it("keeps an earlier drain when a failed repair is retried", async () => {
  const server = await serverWithFault("");
  await server.request("POST", "nodes/gpu-1/drain", { by: "on-call", reason: "new fans" });
  await repair(server);
  await finish(server, "failed");
  expect(await repair(server)).toMatchObject({
    changed: true,
    drain: { manualRepair: { keepsDrain: true } },
  });
  await finish(server);
  expect([server.node.reboots, latest(server)?.state, server.slurm.isDrained("gpu-1")]).toEqual([
    2,
    "completed",
    true,
  ]);
});

it("reboots again when it retries a failed automatic repair", async () => {
  const server = await serverWithFault();
  await server.tick(10, 2);
  await finish(server, "failed");
  expect(latest(server)?.state).toBe("failed");
  await repair(server);
  await finish(server);
  expect([server.node.reboots, latest(server)?.state]).toEqual([2, "completed"]);
});

it("repairs under an own drain despite three automatic drains, and a later pass completes it", async () => {
  const server = await serverWithFault("");
  await server.request("POST", "nodes/gpu-1/drain", { by: "on-call", reason: "new fans" });
  drainThreeTimes(server);
  await repair(server);
  await finish(server, "failed");
  await server.request("POST", "nodes/gpu-1/validate", {});
  server.node.finishValidation("passed");
  await server.tick(10, 3);
  expect([server.node.reboots, latest(server)?.state]).toEqual([1, "completed"]);
});

it("does not reopen a completed repair whose request cannot be removed yet", async () => {
  const server = await serverWithFault("");
  await server.request("POST", "nodes/gpu-1/drain", { by: "on-call", reason: "new fans" });
  await repair(server);
  server.hasQuorum = false;
  await finish(server);
  const completed = latest(server);
  await server.tick(10, 3);
  expect([completed?.state, latest(server)]).toEqual(["completed", completed]);
});

const requestOf = (id: string, replaces?: string): string =>
  proposalText({
    type: "repair",
    node: "gpu-9",
    repair: { id, boot: "0badcafe", drain: "-", by: "", keepsDrain: false },
    replaces,
  });

it("a late or repeated proposal neither replaces nor ends a newer request", () => {
  const value = applyProposal(applyProposal("", requestOf("first")), requestOf("second", "first"));
  const end = proposalText({ type: "end_repair", node: "gpu-9", id: "first" });
  for (const late of [requestOf("first"), requestOf("rival", "first"), end])
    expect(applyProposal(value, late)).toBe(value);
});

it("a restarted leader keeps the request for a node that has not reconnected yet", async () => {
  const server = await RecoveryServer.create();
  vi.spyOn(server.overview, "isSettled").mockReturnValue(false);
  server.confirmDecisions(true, applyProposal("", requestOf("first")));
  for (let step = 0; step < 2; step += 1) await server.step(10, () => undefined);
  expect(server.overview.operatorDecisions().repairs?.size).toBe(1);
});

it("starts one repair for two simultaneous retries", async () => {
  const server = await serverWithFault("");
  await repair(server);
  await finish(server, "failed");
  const responses = (await Promise.all([repair(server), repair(server)])) as { changed: boolean }[];
  expect(responses.filter(({ changed }) => changed)).toHaveLength(1);
});
