import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { agreedLeader, compareEpochs } from "../cluster/agreement.ts";
import type { Member } from "../cluster/cluster.ts";
import { type EtcdCluster, type EtcdRelease, startEtcd } from "../services/etcd.ts";
import { type Backend, BackendCluster, eventually, kill, stateDirectory } from "./backend-cluster.ts";
import { call, recordsOn, trySilence } from "./records.ts";

let etcd: Backend;
let cluster: BackendCluster;

/** Declares the tests that every election backend must pass. They share one cluster and build on one another. */
export function testBackendContract(backend: "built-in" | EtcdRelease): void {
  let hasFailed = false;
  beforeAll(async () => {
    etcd = backend === "built-in" ? null : await startEtcd(3, null, backend);
    cluster = await BackendCluster.start(etcd);
    await Promise.all([cluster.createRecords(), cluster.raiseAlert()]);
  });
  beforeEach(({ onTestFailed, skip }) => {
    skip(hasFailed, "an earlier step failed");
    onTestFailed(() => {
      hasFailed = true;
      console.log(cluster.logs());
    });
  });
  afterAll(async () => {
    await cluster?.stop();
    await etcd?.stop();
  });

  it("replicates every kind of record, and names the backend", async () => {
    await cluster.expectIntact();
    for (const member of [...cluster.servers, ...cluster.agents])
      expect((await member.status()).cluster.elector).toBe(etcd ? "etcd" : "mesh");
  });
  testFailures();
  if (backend !== "built-in") testEtcdMaintenance();
  testMembership();
  it("has notified each alert once", () => cluster.expectNoRepeats());
  testBackup();
}

async function epochOf(servers: readonly Member[]): Promise<string> {
  return (await agreedLeader(servers, servers)).epoch;
}

function testFailures(): void {
  it.each(["SIGKILL", "SIGTERM", "SIGSTOP"] as const)(
    "fails over after %s, with every saved change and no rejected one",
    async (signal) => {
      const leader = await cluster.leader();
      const others = cluster.without(leader);
      const before = await epochOf(cluster.servers);
      const requests = [...cluster.servers, ...cluster.servers].map(async (server, index) => {
        const id = `${signal.toLowerCase()}${index}`;
        return { record: `silence ${id}`, outcome: await trySilence(server, id) };
      });
      await Promise.race(requests);
      leader.program.process.kill(signal);
      await cluster.change(others);
      expect(compareEpochs(await epochOf(others), before)).toBeGreaterThan(0);
      if (signal === "SIGSTOP") leader.program.process.kill("SIGCONT");
      else {
        expect(await leader.program.exited).toBe(signal === "SIGTERM" ? 0 : signal);
        leader.start();
      }
      const results = await Promise.all(requests);
      await cluster.change();
      const stored = await eventually(async () => recordsOn(await cluster.leader()));
      for (const { record, outcome } of results)
        if (outcome === "saved" || (outcome === "unknown" && stored.includes(record)))
          cluster.records.add(record);
      await cluster.expectIntact();
    },
  );

  it("accepts changes while one voting member is dead", async () => {
    const member = etcd ? await etcd.leader() : (cluster.without(await cluster.leader())[0] as Member);
    await kill([member]);
    await cluster.expectIntact(cluster.servers.filter((server) => server !== member));
    member.start();
    await etcd?.settled();
    await cluster.expectIntact();
  });

  it("serves reads and rejects changes without a quorum, and recovers with it", async () => {
    const leader = await cluster.leader();
    const lost = etcd ? etcd.members.slice(1) : cluster.without(leader);
    const running = etcd ? cluster.servers : [leader];
    await kill(lost);
    for (const member of [...running, ...cluster.agents])
      await eventually(async () =>
        expect((await member.status()).cluster).toMatchObject({ leaderId: null, quorum: { held: false } }),
      );
    await Promise.all(
      running.map(async (server) => {
        expect((await fetch(`${server.url}/ready`)).status).toBe(503);
        expect(await trySilence(server, "noquorum")).toBe("rejected");
      }),
    );
    await cluster.expectRecords(running);
    for (const member of lost) member.start();
    await cluster.expectIntact();
  });

  it("survives a power failure in which the leader loses its disk", async () => {
    const leader = await cluster.leader();
    await kill([...cluster.servers, ...(etcd?.members ?? [])]);
    rmSync(leader.dataDir, { recursive: true });
    // The server that knows no alerts gets a head start.
    leader.start();
    await eventually(leader.status);
    for (const server of cluster.without(leader)) server.start();
    // With etcd, it would lead alone after 15 s, and the others can take longer to start on a busy machine.
    await eventually(async () => {
      const { nodes } = await leader.status();
      expect(nodes.filter(({ role, link }) => role === "server" && link === "alive")).toHaveLength(
        cluster.servers.length,
      );
    });
    for (const member of etcd?.members ?? []) member.start();
    await etcd?.settled();
    await cluster.expectIntact();
    await cluster.expectServerList();
    // The server with the new disk now counts toward the quorum.
    const other = cluster.without(leader)[0] as Member;
    await kill([other], "SIGTERM");
    await cluster.expectIntact(cluster.without(other));
    other.start();
    await cluster.leader();
  });
}

function testEtcdMaintenance(): void {
  it("catches up after etcd compacts the revisions that a server missed", async () => {
    const { members, etcdctl, settled } = etcd as EtcdCluster;
    const frozen = cluster.without(await cluster.leader())[0] as Member;
    frozen.program.process.kill("SIGSTOP");
    // An open watch would deliver the changes in spite of the compaction.
    await kill(members);
    for (const member of members) member.start();
    await settled();
    await cluster.change(cluster.without(frozen));
    const { header } = JSON.parse(await etcdctl("put", "/other", "value", "--write-out=json"));
    await etcdctl("compact", "--physical", String(header.revision));
    frozen.program.process.kill("SIGCONT");
    await cluster.expectRecords([frozen]);
    await cluster.expectIntact();
  });

  it("keeps newer changes when etcd is restored from a snapshot, and saves the overwritten state", async () => {
    const { etcdctl, snapshot, restore } = etcd as EtcdCluster;
    const read = async (key: string): Promise<string> =>
      JSON.parse(await etcdctl("get", "--print-value-only", `/ringrift/ringrift/${key}`)).value;
    const file = await snapshot();
    const old = await read("agreed");
    // The snapshot then also holds the key and lease of a former leader.
    const former = await cluster.leader();
    await kill([former], "SIGTERM");
    await cluster.change(cluster.without(former));
    former.start();
    await cluster.expectIntact();
    const before = await epochOf(cluster.servers);
    await restore(file);
    await cluster.expectIntact();
    expect(await read("replaced")).toBe(old);
    expect(compareEpochs(await epochOf(cluster.servers), before)).toBeGreaterThan(0);
  });
}

function testMembership(): void {
  it("adds a server", async () => {
    const old = cluster.servers;
    const added = await cluster.startServer("server-4");
    if (!etcd) await cluster.changeServers(old, "add", new URL(added.url).host);
    await cluster.expectServerList();
    await cluster.expectIntact();
  });

  it("replaces a dead server", async () => {
    const [dead, ...others] = cluster.servers as [Member, ...Member[]];
    await kill([dead]);
    cluster.servers = others;
    const added = await cluster.startServer("server-5");
    if (etcd) await cluster.changeServers(others, "remove", dead.id);
    else await cluster.changeServers(others, "replace", dead.id, new URL(added.url).host);
    await cluster.expectServerList();
    await cluster.expectIntact();
  });

  it("removes running servers, and a restarted agent finds those that its settings do not list", async () => {
    for (const server of cluster.servers.slice(0, 2)) {
      await cluster.changeServers(cluster.servers, "remove", server.id);
      cluster.servers = cluster.without(server);
      await cluster.expectServerList();
      await kill([server], "SIGTERM");
    }
    const agent = cluster.agents[1] as Member;
    await kill([agent], "SIGTERM");
    agent.start();
    await cluster.expectIntact();
  });
}

function testBackup(): void {
  it("recovers from one server's backup after all servers are lost", async () => {
    const [server, lost] = cluster.servers as [Member, Member];
    const backup = join(cluster.directory, "backup");
    await kill(cluster.servers);
    const state = stateDirectory(server);
    cpSync(state, backup, { recursive: true, filter: (path) => path === state || path.endsWith(".json") });
    rmSync(server.dataDir, { recursive: true });
    await etcd?.etcdctl("del", "--prefix", "/ringrift/");
    cpSync(backup, state, { recursive: true });
    server.start();
    cluster.servers = [server];
    if (etcd) await cluster.changeServers([server], "remove", lost.id);
    else await eventually(() => call(server, "POST", "/v1/servers/reset", {}));
    await cluster.expectServerList();
    await cluster.expectIntact();
    await cluster.expectDelivery();
  });
}
