import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { MeshKey } from "@ringrift/mesh";
import { agentKey, askToJoin, joinToken } from "@ringrift/mesh/internal";
import { type MemberList, memberListSchema } from "@ringrift/protocol/internal";
import { afterAll, afterEach, expect, it, onTestFinished } from "vitest";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { type Cluster, type ClusterPlan, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram, todaysPrograms } from "../harness/cluster/program.ts";
import { agentIds, nodeEvents, runCli } from "../harness/fleet/departures.ts";
import { unpackRelease } from "../harness/releases/released.ts";
import { startEtcd } from "../harness/services/etcd.ts";

const k1: MeshKey = { kid: "k1", secret: Buffer.alloc(32, 1), notAfterMs: null };
const k2: MeshKey = { kid: "k2", secret: Buffer.alloc(32, 2), notAfterMs: null };
const directory = mkdtempSync(join(tmpdir(), "ringrift-revocation-"));
const release = unpackRelease();
let cluster: Cluster;
afterEach(() => cluster?.stop());
afterAll(() => {
  for (const each of [directory, release.directory]) rmSync(each, { recursive: true });
});

function writeKeys(id: string, ...keys: MeshKey[]): string {
  const lines = keys.map(({ kid, secret }) => `${kid}:${Buffer.from(secret).toString("base64")}\n`);
  writeFileSync(join(directory, id), lines.join(""), { mode: 0o600 });
  return join(directory, id);
}

/** agent-1 has a node key, and agent-2 has the cluster key. */
async function start(plan: Partial<ClusterPlan>): Promise<Record<"server" | "first" | "second", Member>> {
  cluster = await startCluster({
    servers: 3,
    agents: 2,
    ownEnv: (id) => ({ RINGRIFT_MESH_KEY_FILE: writeKeys(id, id === "agent-1" ? agentKey(k1, id) : k1) }),
    ...plan,
  });
  await connected("agent-1", "agent-2");
  const leader = await agreedLeader(cluster.servers, cluster.servers);
  const [first, second] = cluster.agents as [Member, Member];
  return { server: cluster.servers.find(({ id }) => id !== leader.id) as Member, first, second };
}

async function members({ url }: Member): Promise<MemberList> {
  return memberListSchema.parse(await (await fetch(`${url}/v1/members`)).json());
}

async function connected(...ids: string[]): Promise<void> {
  const peers = async (server: Member): Promise<string[]> =>
    (await members(server)).mesh.links.flatMap(({ peer, role }) => (role === "agent" ? peer : [])).sort();
  for (const server of cluster.servers) await expect.poll(() => peers(server)).toEqual(ids);
}

async function restart(member: Member): Promise<void> {
  member.program.process.kill("SIGTERM");
  await member.program.exited;
  member.start();
}

/** The key file, or the HTTP status of the refusal. */
async function joinAs(server: Member, id: string, held: Parameters<typeof askToJoin>[1]): Promise<unknown> {
  const { call, open } = askToJoin(id, held, Date.now());
  const response = await fetch(`${server.url}/v1/join`, { method: "POST", body: JSON.stringify(call) });
  return response.ok ? open((await response.json()) as Parameters<typeof open>[0]).keys : response.status;
}

async function firedAlerts(server: Member): Promise<unknown[]> {
  return (await server.events()).filter(({ name }) => name === "ALERT_FIRING");
}

it.each(["mesh", "etcd"])(
  "a revoked node stays out until it joins with a new token (%s)",
  async (elector) => {
    const etcd = elector === "etcd" ? await startEtcd(1) : null;
    onTestFinished(() => etcd?.stop());
    const { server, first } = await start({
      serverEnv:
        etcd === null
          ? {}
          : { RINGRIFT_ELECTOR: "etcd", RINGRIFT_ETCD_ENDPOINTS: etcd.members[0]?.url ?? "" },
      programs: (id) => (id === "agent-1" ? release.programs : todaysPrograms),
    });
    const oldToken = joinToken({ keys: [k1] }, Date.now());
    const oldKey = { keyring: { keys: [agentKey(k1, first.id)] } };
    const { output } = await runCli(server, "revoke", first.id);
    const revokedAt = Date.now();
    expect(output).toContain("Revoked agent-1.");
    expect(output).not.toContain("rotation");
    await connected("agent-2");
    expect(Date.now() - revokedAt).toBeLessThan(10_000);
    // Outlasts failure detection and the leader's next complete member list.
    await sleep(12_000);
    expect(await firedAlerts(server)).toEqual([]);
    expect(await nodeEvents(server, first.id, "NODE_FORGOTTEN")).toHaveLength(1);
    expect((await server.status()).refusedNote).toBeUndefined();
    for (const command of ["members", "status", "events"])
      expect(await startProgram("cli", [command, "--server", server.url], {}, release.programs).exited).toBe(
        0,
      );

    await Promise.all(cluster.servers.map(restart));
    await agreedLeader(cluster.servers, cluster.servers);
    for (const each of cluster.servers) {
      expect(await agentIds(each)).toEqual(["agent-2"]);
      expect((await members(each)).revoked).toMatchObject([{ id: first.id, credential: "node" }]);
    }
    for (const held of [oldKey, oldToken]) expect(await joinAs(server, first.id, held)).toBe(403);
    expect(await joinAs(server, "another-name", oldToken)).toBe(403);

    const keys = await joinAs(server, first.id, joinToken({ keys: [k1] }, Date.now()));
    expect(await joinAs(server, first.id, oldKey)).toBe(403);
    await restart(first);
    await expect
      .poll(async () => (await server.status()).refusedNote?.text)
      .toContain("agent-1 from 127.0.0.1 (key or CA mismatch)");
    writeFileSync(join(directory, first.id), String(keys));
    await restart(first);
    await connected("agent-1", "agent-2");
    expect((await members(server)).revoked).toEqual([]);
  },
);

it("revokes an offline holder of the cluster key, asks for rotation, and can undo it", async () => {
  const { server, second } = await start({});
  second.program.process.kill("SIGSTOP");
  await expect.poll(() => firedAlerts(server)).not.toEqual([]);
  expect((await runCli(server, "revoke", second.id)).output).toContain("Key rotation is required: agent-2");
  await expect.poll(async () => (await server.status()).alerts).toMatchObject([{ state: "resolved" }]);
  for (const name of ["server-1", "typo"]) expect((await runCli(server, "revoke", name)).code).toBe(1);
  const revoked = await runCli(server, "revoke", "gone-[01-60]", "--force");
  expect(revoked.code, revoked.output).toBe(0);
  const undone = await runCli(server, "revoke", "*", "--undo");
  expect(undone.code, undone.output).toBe(0);
  second.program.process.kill("SIGCONT");
  await connected("agent-1", "agent-2");
});

it.each(["SIGKILL", "SIGSTOP"] as const)(
  "revokes a whole list although the leader receives %s",
  async (signal) => {
    await start({});
    const leader = await agreedLeader(cluster.servers, cluster.servers);
    const follower = cluster.servers.find(({ id }) => id !== leader.id) as Member;
    const cli = startProgram("cli", ["revoke", "gone-[01-30]", "--force", "--server", follower.url], {});
    cli.onLine((line) => {
      if (line.includes("gone-12"))
        cluster.servers.find(({ id }) => id === leader.id)?.program.process.kill(signal);
    });
    expect(await cli.exited, cli.output()).toBe(0);
    await expect.poll(async () => (await members(follower)).revoked).toHaveLength(30);
  },
);

it("rotates the cluster key without a signal or an alert", async () => {
  const { server, first, second } = await start({});
  const distribute = async (...keys: MeshKey[]): Promise<void> => {
    const reloads = (): number[] =>
      cluster.servers.map(({ program }) => program.output().split("reloaded the changed files").length - 1);
    const expected = reloads().map((count) => count + 1);
    for (const { id } of cluster.servers) writeKeys(id, ...keys);
    await expect.poll(reloads).toEqual(expected);
  };
  await distribute(k1, k2);
  await distribute(k2, k1);
  for (const { id } of cluster.agents) writeKeys(id, agentKey(k2, id), agentKey(k1, id));
  await restart(first);
  // This agent keeps its old connections until the servers close them.
  second.program.process.kill("SIGHUP");
  await distribute(k2);
  await expect
    .poll(async () => (await members(server)).members.map(({ kid }) => kid))
    .toEqual(["k2", "k2", "k2", "k2/agent-1", "k2/agent-2"]);
  await connected("agent-1", "agent-2");
  await agreedLeader(cluster.servers, cluster.servers);
  expect(await firedAlerts(server)).toEqual([]);
});
