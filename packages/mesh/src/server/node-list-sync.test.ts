import type { Link } from "@ringrift/mesh-link/internal";
import { decodeFrame, type NodeListRevision } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import type { ElectorView } from "../elector.ts";
import { NodeListSync } from "./node-list-sync.ts";

type SyncFrame = Parameters<NodeListSync["receive"]>[1];
const names = ["a", "b", "c"] as const;
type Name = (typeof names)[number];

/** Three servers in virtual time. Only the agent named "live" is responding. */
function createCluster(nodes: readonly string[] = ["live", "dead", "gone"]) {
  const state = {
    leader: "a" as Name | null,
    isolated: null as Name | null,
    now: 0,
    hasLease: true,
    loses: (_frame: SyncFrame): boolean => false,
  };
  const inFlight: (() => void)[] = [];
  const link = (from: Name, to: Name): Link =>
    ({
      peer: { voter: to, nodeId: `server-${to}`, instance: to },
      sendMessage: (_kind: unknown, text: string) => {
        const frame = decodeFrame(text) as SyncFrame;
        if (!state.loses(frame)) inFlight.push(() => servers[to].sync.receive(link(to, from), frame));
      },
    }) as unknown as Link;
  function createServer(voter: Name): { sync: NodeListSync; ids: Set<string>; revision: NodeListRevision } {
    const ids = new Set(nodes);
    const sync = new NodeListSync({
      voter,
      voters: () => names,
      origin: () => "cluster",
      servers: () =>
        names
          .filter((to) => to !== voter && to !== state.isolated && voter !== state.isolated)
          .map((to) => link(voter, to)),
      elector: {
        view: () => ({ leader: state.leader, quorum: { need: 2 } }) as ElectorView,
        leaseHeld: () => state.hasLease && state.leader === voter,
      },
      members: { agentIds: () => [], hasAgent: () => false, isAlive: (id) => id === "live" },
      removeAgent: () => undefined,
      now: () => state.now,
      wallMs: () => state.now,
    });
    const server = { sync, ids, revision: { origin: "cluster", number: 0 } };
    sync.table = {
      revision: () => server.revision,
      ids: () => [...ids],
      has: (id) => ids.has(id),
      remove: (removed, revision) => {
        for (const id of removed) ids.delete(id);
        server.revision = revision;
      },
    };
    return server;
  }
  const servers = { a: createServer("a"), b: createServer("b"), c: createServer("c") };
  function run(): void {
    for (let second = 0; second < 5; second += 1) {
      state.now += 1000;
      for (const { sync } of Object.values(servers)) {
        sync.tick();
        sync.announce();
      }
      while (inFlight.length > 0) inFlight.shift()?.();
    }
  }
  function forget(via: Name, ...ids: string[]): Promise<void> {
    const outcome = servers[via].sync.forget(new Map(ids.map((id) => [id, "test"])));
    run();
    return outcome;
  }
  const lists = (): string[] => [...new Set(names.map((name) => [...servers[name].ids].join()))];
  return { state, servers, link, run, forget, lists };
}

it.each(["a", "b"] as const)("forgets disconnected nodes on all servers through server %s", async (via) => {
  const { forget, lists } = createCluster();
  await forget(via, "gone", "live");
  expect(lists()).toEqual(["live,dead"]);
});

it.each(["a", "c"] as const)("a lagging server catches up when %s leads", async (leader) => {
  const { state, forget, run, lists } = createCluster();
  state.isolated = "c";
  await forget("a", "gone");
  Object.assign(state, { isolated: null, leader });
  run();
  expect(lists()).toEqual(["live,dead"]);
});

it("a request waits while the leader's lease has lapsed", async () => {
  const { state, servers, run, lists } = createCluster();
  const outcome = servers.a.sync.forget(new Map([["gone", "test"]]));
  state.hasLease = false;
  servers.a.sync.tick();
  expect(lists()).toEqual(["live,dead,gone"]);
  state.hasLease = true;
  run();
  await outcome;
  expect(lists()).toEqual(["live,dead"]);
});

it("a lagging leader catches up before it forgets more nodes", async () => {
  const { state, forget, lists } = createCluster();
  state.isolated = "c";
  await forget("a", "gone");
  Object.assign(state, { isolated: null, leader: "c" });
  await forget("c", "dead");
  expect(lists()).toEqual(["live"]);
});

it("a lagging server cannot introduce nodes", async () => {
  const { state, servers, link, forget } = createCluster();
  const { sync } = servers.a;
  state.isolated = "c";
  await forget("a", "gone");
  expect(sync.accepts(link("a", "c"), "gone")).toBe(false);
  expect(sync.accepts(link("a", "c"), "dead")).toBe(true);
  expect(sync.accepts(link("a", "b"), "new")).toBe(true);
  expect([true, false].map((isFull) => sync.acceptsReport(link("a", "b"), "gone", isFull))).toEqual([
    true,
    false,
  ]);
});

it("an unconfirmed removal is reported, and its stale list does not erase newer nodes", async () => {
  const { state, servers, forget, run } = createCluster();
  run();
  state.isolated = "a";
  await expect(forget("a", "gone")).rejects.toMatchObject({ code: "NOT_AGREED" });
  state.leader = "b";
  for (const { ids } of [servers.b, servers.c]) ids.add("new");
  run();
  state.isolated = null;
  run();
  expect([servers.b.ids.has("new"), servers.c.ids.has("new")]).toEqual([true, true]);
  expect(servers.a.revision).toEqual(servers.b.revision);
});

it("an incomplete list removes nothing, and is sent again", async () => {
  const { state, servers, forget, run } = createCluster(
    Array.from({ length: 1200 }, (_, index) => `n${index}`),
  );
  state.loses = (frame) => frame.type === "node_list" && frame.first;
  await expect(forget("a", "n0")).rejects.toMatchObject({ code: "NOT_AGREED" });
  expect(servers.b.ids.size).toBe(1200);
  state.loses = () => false;
  run();
  expect(servers.b.ids.size).toBe(1199);
});

it("a server from another cluster does not impose its list", () => {
  const { state, servers, run } = createCluster();
  state.leader = null;
  servers.c.ids.clear();
  servers.c.revision = { origin: "other", number: 99 };
  run();
  expect(servers.a.ids.size).toBe(3);
});

it("is refused without a leader", async () => {
  const { state, forget, lists } = createCluster();
  state.leader = null;
  await expect(forget("a", "gone")).rejects.toMatchObject({ code: "NO_LEADER" });
  expect(lists()).toEqual(["live,dead,gone"]);
});
