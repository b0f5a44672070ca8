import { member, start } from "@ringrift/cluster-state/test-kit";
import type { MemberView } from "@ringrift/mesh";
import { createFault, type Drain } from "@ringrift/protocol";
import { type Departures, noRecovery } from "@ringrift/protocol/internal";
import { VirtualSlurm } from "@ringrift/recovery/test-kit";
import type { WorkScheduler } from "@ringrift/scheduler/internal";
import { expect, it, onTestFinished, vi } from "vitest";
import { now, ScriptedLeader } from "../../sim/index.ts";

async function startLeader(nodes: readonly string[], schedulerAdapters: readonly WorkScheduler[] = []) {
  const leader = new ScriptedLeader();
  onTestFinished(() => leader.stop());
  const mesh: { members: MemberView[] } = { members: nodes.map((id) => member(id)) };
  const forgetNodes = vi.fn(async (_: Departures) => undefined);
  await leader.start({ rules: "", schedulerAdapters, agents: () => mesh.members, mesh: { forgetNodes } });
  leader.elect();
  const at = (second: number, beforeTick = (): void => undefined): Promise<void> =>
    leader.step(start + second - now(), beforeTick);
  return { leader, mesh, forgetNodes, at };
}

it("forgets an ephemeral node after a clean shutdown, unless a repair is rebooting it or it awaits an inspection", async () => {
  const nodes = ["rebooting", "held", "taken-over", "drained", "terminated"];
  // Without a listing, the leader keeps the drains and repairs that the test sets.
  const slurm = Object.assign(new VirtualSlurm(nodes, now), {
    drains: () => new Promise<never>(() => undefined),
  });
  const { leader, mesh, forgetNodes, at } = await startLeader(nodes, [slurm]);
  const faults = [{ ...createFault("hardware_error", "node", "memory error"), ageSeconds: 100 }];
  for (const second of [1, 1000])
    await at(second, () => {
      for (const id of nodes)
        leader.report(id, {
          ephemeral: true,
          bootId: "1",
          faults: id === "rebooting" || id === "drained" ? [] : faults,
        });
    });
  const drain = {
    scheduler: "slurm",
    alert: "2",
    by: "",
    reason: "",
    since: start,
    jobs: 0,
    jobIds: [],
  } as const;
  const drains: Drain[] = ["held", "taken-over", "drained"].map((node) => ({ ...drain, node }));
  const steps = [{ step: "reboot", state: "running", at: now(), detail: "" }] as const;
  const repair = { node: "rebooting", alert: "1", kind: "gpu_lost", state: "running", steps } as const;
  drains.push({ ...drain, node: "rebooting", alert: "1", repairBoot: "1" });
  leader.overview.setRecovery({ ...noRecovery, drains, repairs: [repair] }, []);
  leader.report("taken-over", { ephemeral: true, bootId: "2", faults: [] });
  for (const second of [1001, 1002]) await at(second);
  const manual = drains.map((each) => (each.node === "taken-over" ? { ...each, alert: null } : each));
  leader.overview.setRecovery({ ...leader.overview.recovery(), drains: manual }, []);
  for (const lastSeenSeconds of [1, 30, 2400]) {
    mesh.members = nodes.map((id) => member(id, { link: "left", lastSeenSeconds }));
    await at(1002 + lastSeenSeconds);
  }
  const forgotten = new Set(forgetNodes.mock.calls.flatMap(([departures]) => [...departures.keys()]));
  expect([...forgotten]).toEqual(["drained", "terminated"]);
});

/** A leader whose only node has disconnected, and whose scheduler has not responded to the query yet. */
async function duringQuery() {
  const response = Promise.withResolvers<ReadonlyMap<string, "deleted">>();
  const presence = vi.fn(() => response.promise);
  const slurm = Object.assign(new VirtualSlurm(["a"], now), { presence });
  const { leader, mesh, forgetNodes, at } = await startLeader(["a"], [slurm]);
  const down = member("a", { link: "down", lastSeenSeconds: 5 });
  for (const second of [1, 2]) await at(second);
  await at(10, () => {
    mesh.members = [down];
    leader.emit({ type: "member", member: down, previous: "alive" });
  });
  expect(presence).toHaveBeenCalledOnce();
  return { leader, at, response, forgetNodes };
}

it.each([true, false])("forgets a deleted node only within the query's term: %s", async (isSameTerm) => {
  const { leader, at, response, forgetNodes } = await duringQuery();
  if (!isSameTerm) leader.elect();
  response.resolve(new Map([["a", "deleted"]]));
  await at(10);
  expect(forgetNodes).toHaveBeenCalledTimes(Number(isSameTerm));
});

it("keeps a node suspect for at most 8 s while the scheduler does not respond", async () => {
  const { leader, at } = await duringQuery();
  const links = [];
  for (const second of [18, 19]) {
    await at(second);
    links.push(leader.overview.members().find(({ id }) => id === "a")?.link);
  }
  expect(links).toEqual(["suspect", "down"]);
});
