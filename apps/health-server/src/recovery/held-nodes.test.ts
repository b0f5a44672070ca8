import { markedReason, readReason } from "@ringrift/scheduler/internal";
import { expect, it } from "vitest";
import { type RecoveryServer, repairOverriding, serverWithFault } from "./server-recovery.test.kit.ts";

type Change = (server: RecoveryServer) => unknown;

const held = { status: 409, code: "NODE_HELD", hold: expect.any(String) };
const repair = (server: RecoveryServer, body: object = {}, node: string = "gpu-1"): Promise<object> =>
  server.request("POST", `nodes/${node}/repair`, { by: "ada", confirmed: true, ...body });
const drainBy =
  (by: string, node: string = "gpu-1"): Change =>
  (server) =>
    server.request("POST", `nodes/${node}/drain`, { by, reason: "vendor", confirmed: true });

/** Writes a reason directly, as the user ada. */
const scontrol =
  (text: string): Change =>
  ({ slurm }) => {
    slurm.set("gpu-1", text);
    slurm.amend("gpu-1", readReason(text, "ada"));
  };

const setDown: Change = (server) => {
  scontrol("evidence")(server);
  server.slurm.amend("gpu-1", { state: "down" });
};

const append: Change = async (server) => {
  const drain = (await server.slurm.look("gpu-1"))?.drain;
  scontrol(`${drain && markedReason({ ...drain, by: drain.owner ?? "" })} : do not reboot`)(server);
};

const both =
  (first: Change, second: Change): Change =>
  async (server) => {
    await first(server);
    await server.tick(2, 2);
    await second(server);
  };

it.each<[string, Change, string?]>([
  ["another person's drain", drainBy("bob")],
  ["another person's drain, for a request without a name", drainBy("bob"), ""],
  ["a drain without a name, for a request without one", drainBy(""), ""],
  ["a drain that the same user set in the scheduler", scontrol("vendor")],
  ["a drain whose reason Slurm has replaced", both(drainBy("bob"), scontrol("Kill task failed"))],
  ["an own drain to which someone appended", both(drainBy("ada"), append)],
  ["an own drain that a colleague has repeated", both(drainBy("ada"), drainBy("bob"))],
  ["a colleague's drain that the requester has repeated", both(drainBy("bob"), drainBy("ada"))],
  ["an own drain of a node that was set down in the scheduler", both(setDown, drainBy("ada"))],
  ["a takeover of an own repair", both(repair, drainBy("bob"))],
  [
    "another person's canceled repair",
    both(
      (server) => repair(server, { by: "bob" }),
      (server) => server.request("POST", "nodes/gpu-1/repair/cancel"),
    ),
  ],
  [
    "a drain that a follower reads",
    (server) => {
      server.elect("server-2");
      return drainBy("bob")(server);
    },
  ],
])("refuses to repair under %s", async (_, hold, by = "ada") => {
  const server = await serverWithFault("");
  await server.tick(2);
  await hold(server);
  expect(await repair(server, { by })).toMatchObject(held);
  await server.tick(10, 8);
  expect(server.node.reboots).toBe(0);
});

it("shows both holds of a node that two operators have drained, and adds each once", async () => {
  const server = await serverWithFault("");
  for (const by of ["ada", "ada", "bob", "bob"]) await drainBy(by)(server);
  const drain = (await server.slurm.look("gpu-1"))?.drain;
  expect(drain).toMatchObject({ by: "ada", reason: "vendor : also held by bob: vendor" });
});

it("gives the drain of a colleague's repair to the operator who takes it over", async () => {
  const server = await serverWithFault("");
  await both(repair, drainBy("bob"))(server);
  expect((await server.slurm.look("gpu-1"))?.drain).toMatchObject({ owner: "bob", reason: "vendor" });
});

it("repairs under an own drain, and under a hold that the request overrides", async () => {
  const server = await serverWithFault("");
  await drainBy("ada", "gpu-2")(server);
  await drainBy("bob")(server);
  await server.tick(2);
  expect(await repair(server)).toMatchObject({ detail: expect.stringContaining('held by bob: "vendor"') });
  await repair(server, {}, "gpu-2");
  await repairOverriding(server);
  server.elect();
  await server.tick(10, 10);
  expect([server.node.reboots, server.peer.reboots]).toEqual([1, 1]);
});

it.each<[string, Change, string?]>([
  ["another node", drainBy("bob", "gpu-2"), "gpu-2"],
  ["another reason", scontrol("evidence (by bob)")],
  ["another owner", scontrol("vendor (by eve)")],
  ["a later drain with the same text", both(() => undefined, scontrol("vendor (by bob)"))],
])("an override does not apply to %s", async (_, change, node) => {
  const server = await serverWithFault("");
  await server.tick(2);
  await drainBy("bob")(server);
  const { hold } = (await repair(server)) as { hold: string };
  await change(server);
  expect(await repair(server, { overrideHolds: [hold] }, node)).toMatchObject(held);
});

const waitingRepairs: readonly (readonly [string, Change])[] = [
  ["its own drain", () => undefined],
  ["the operator's drain", drainBy("on-call")],
  ["an overridden hold", drainBy("bob")],
];
const laterHolds: readonly (readonly [string, Change])[] = [
  ["appended text", append],
  ["another owner with the same reason", scontrol("vendor (by eve)")],
  ["the same reason, set directly", scontrol("vendor")],
];

it.each(
  waitingRepairs.flatMap((first) =>
    laterHolds.map((later) => [first[0], later[0], first[1], later[1]] as const),
  ),
)(
  "a repair that waits under %s is canceled by %s, even while the leader changes",
  async (_, __, before, hold) => {
    const server = await serverWithFault("");
    server.slurm.jobs.set("gpu-1", ["7"]);
    await before(server);
    expect(await repairOverriding(server)).toMatchObject({ changed: true });
    await server.tick(10, 2);
    await hold(server);
    server.slurm.jobs.clear();
    server.elect();
    await server.tick(10, 8);
    expect([server.node.reboots, server.overview.recovery().repairs?.at(-1)?.state]).toEqual([0, "canceled"]);
  },
);

it.each<[string, Change, object]>([
  ["needs the override again under a hold", drainBy("bob"), held],
  ["needs none under the repair's own drain", () => undefined, { changed: true }],
])("another person's retry of a failed repair %s", async (_, before, response) => {
  const server = await serverWithFault("");
  await before(server);
  await repairOverriding(server);
  await server.tick(10, 7);
  server.node.boot();
  await server.tick(10, 3);
  server.node.finishValidation("failed");
  await server.tick(10, 2);
  expect(await repair(server)).toMatchObject(response);
});

it("a drain that is restored after Slurm's reboot timeout gets no owner", async () => {
  const server = await serverWithFault("");
  scontrol("vendor")(server);
  await repairOverriding(server);
  await server.tick(10, 7);
  server.slurm.amend("gpu-1", { reason: "vendor : reboot timed out", state: "down" });
  await server.tick(10, 2);
  expect([
    server.slurm.calls.some(({ act }) => act === "drain"),
    (await server.slurm.look("gpu-1"))?.drain?.owner,
  ]).toEqual([true, undefined]);
});
