import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventId } from "@ringrift/protocol/test-kit";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, freePort, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { MeshAgent } from "../harness/cluster/mesh-agent.ts";
import { waitFor } from "../harness/cluster/program.ts";
import { allEvents } from "../harness/history/event-lists.ts";

let cluster: Cluster;
const directory = mkdtempSync(join(tmpdir(), "ringrift-apart-"));

beforeAll(async () => {
  cluster = await startCluster({ servers: 3, agents: 0, proxied: true });
  await leaderOf(cluster.servers);
});
afterAll(async () => {
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

/** A leader that all these servers name. */
async function leaderOf(servers: readonly Member[]): Promise<Member> {
  return await waitFor("a leader", async () => {
    const names = new Set<string | null>();
    for (const server of servers) names.add((await server.status()).cluster.leaderId);
    const [name] = names;
    return names.size === 1 ? (servers.find(({ id }) => id === name) ?? null) : null;
  });
}

function pathsOf(server: Member): ReturnType<Cluster["path"]>[] {
  const others = cluster.servers.filter((other) => other !== server);
  return others.flatMap((other) => [cluster.path(server, other), cluster.path(other, server)]);
}

/** An agent records 300 events at one server and loses its disk. @returns the events' identities */
async function recordAt(server: Member, id: string): Promise<readonly string[]> {
  // It would learn the addresses of the others, so its settings give them one where nothing listens.
  const nowhere = `ws://127.0.0.1:${await freePort()}`;
  const servers = cluster.servers.map(
    (each) => `${each.id}=${each === server ? each.url.replace("http", "ws") : `${nowhere}/${each.id}`}/mesh`,
  );
  const agent = new MeshAgent({ id, servers: servers.join(","), dataDir: directory });
  await agent.start();
  const data = { nodeId: id, gpu: "0000:01:00.0", action: "None: this is a test." };
  for (let count = 1; count <= 300; count += 1)
    agent.record({ name: "GPU_ERROR", data: { ...data, reason: `error ${count}` } });
  const ids = agent.recorded.map(eventId);
  await waitFor(`${server.id} to have them`, async () =>
    lacks(await allEvents(server), ids) === 0 ? true : null,
  );
  await agent.stop();
  return ids;
}

function lacks(events: Awaited<ReturnType<typeof allEvents>>, ids: readonly string[]): number {
  const known = new Set(events.map(eventId));
  return ids.filter((id) => !known.has(id)).length;
}

/** Waits until each server lists these events and all that any other lists, each once. */
async function allHave(ids: readonly string[]): Promise<void> {
  let lists: (readonly string[])[] = [];
  await waitFor(
    "all servers to have all events",
    async () => {
      lists = await Promise.all(
        cluster.servers.map(async (server) => (await allEvents(server)).map(eventId)),
      );
      const all = new Set([...ids, ...lists.flat()]);
      return lists.every((list) => new Set(list).size === all.size) ? true : null;
    },
    () => `They have ${lists.map(({ length }) => length).join(", ")} events.`,
  );
  for (const list of lists) expect(list.length).toBe(new Set(list).size);
}

describe("events of servers that are apart", () => {
  it("are on all of them once they meet again", async () => {
    const leader = await leaderOf(cluster.servers);
    for (const path of pathsOf(leader)) path.hold();
    const rest = cluster.servers.filter((server) => server !== leader);
    const next = await leaderOf(rest);
    const ids = [...(await recordAt(leader, "gpu-1")), ...(await recordAt(next, "gpu-2"))];
    for (const path of pathsOf(leader)) path.heal();
    await allHave(ids);
  });

  it("come back with a leader that died before anybody else had them", async () => {
    const leader = await leaderOf(cluster.servers);
    for (const path of pathsOf(leader)) path.hold();
    const ids = await recordAt(leader, "gpu-3");
    await leader.program.kill("SIGKILL");
    for (const path of pathsOf(leader)) path.heal();
    const [other] = cluster.servers.filter((server) => server !== leader);
    await leaderOf(cluster.servers.filter((server) => server !== leader));
    expect(other && lacks(await allEvents(other), ids)).toBe(300);
    leader.start();
    await allHave(ids);
  });
});
