import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createCertificateAuthority } from "@ringrift/mesh/internal/certificates";
import { afterAll, assert, beforeAll, expect, it, onTestFinished } from "vitest";
import { type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram } from "../harness/cluster/program.ts";
import { startEtcd } from "../harness/services/etcd.ts";

const directory = mkdtempSync(join(tmpdir(), "ringrift-tls-"));
const path = (name: string): string => join(directory, name);
const keyed = { RINGRIFT_MESH_KEY_FILE: path("mesh.keys") };
const secure = { RINGRIFT_MESH_TLS_CA_FILE: path("ca.pem"), RINGRIFT_TLS_CA_KEY_FILE: path("ca.key") };
const plain = { RINGRIFT_MESH_TLS_CA_FILE: undefined, RINGRIFT_TLS_CA_KEY_FILE: undefined };
const patience = { timeout: 60_000, interval: 500 };

async function writeAuthority(name: string, ageDays: number = 0): Promise<string> {
  const { cert, key } = await createCertificateAuthority("test", Date.now() - ageDays * 86_400_000);
  writeFileSync(path(`${name}.pem`), cert);
  writeFileSync(path(`${name}.key`), key, { mode: 0o600 });
  return cert;
}

beforeAll(async () => {
  writeFileSync(path("mesh.keys"), `k1:${randomBytes(32).toString("base64")}\n`, { mode: 0o600 });
  await writeAuthority("ca");
  await writeAuthority("other");
});
afterAll(() => rmSync(directory, { recursive: true }));

async function cli({ url }: Member, isSecure: boolean, command: string): Promise<string> {
  const server = isSecure ? [url.replace("http", "https"), "--mesh-tls-ca-file", path("ca.pem")] : [url];
  const program = startProgram("cli", [...command.split(" "), "--server", ...server], {});
  await program.exited;
  return program.output();
}

async function restart(member: Member, changes: Parameters<Member["start"]>[0]): Promise<void> {
  await member.program.kill("SIGTERM");
  member.start(changes);
}

it.each([
  ["mesh", false],
  ["mesh", true],
  ["etcd", false],
  ["etcd", true],
])(
  "switches TLS and back without losing state (elector %s, created with TLS: %s)",
  async (elector, wasSecure) => {
    const etcd = elector === "etcd" ? await startEtcd(1) : null;
    const backend = etcd && { RINGRIFT_ELECTOR: elector, RINGRIFT_ETCD_ENDPOINTS: `${etcd.members[0]?.url}` };
    const env = { ...keyed, ...(wasSecure ? secure : {}) };
    const cluster = await startCluster({
      servers: 2,
      agents: 1,
      serverEnv: { ...env, ...backend },
      agentEnv: env,
    });
    onTestFinished(async () => {
      await cluster.stop();
      await etcd?.stop();
    });
    const [[first], [agent]] = [cluster.servers, cluster.agents];
    assert(first !== undefined && agent !== undefined);
    await expect.poll(async () => (await agent.status()).cluster.leaderId, patience).not.toBeNull();
    // No settings name this server, so its address comes from the stored list.
    const third = await cluster.furtherServer("server-3");
    await expect.poll(() => third.program.output(), patience).toContain("is up");
    await cli(first, wasSecure, `servers add ${new URL(third.url).host}`);
    await cli(first, wasSecure, "silence --node agent-1 --for 2h --reason survives");
    const links = (): number => agent.program.output().split("connection opened").length - 1;
    await expect.poll(links, patience).toBeGreaterThanOrEqual(3);

    for (const isSecure of [!wasSecure, wasSecure]) {
      for (const member of [...cluster.servers, third, agent])
        await restart(member, isSecure ? secure : plain);
      await expect.poll(async () => (await agent.status()).cluster.leaderId, patience).not.toBeNull();
      await expect.poll(links, patience).toBeGreaterThanOrEqual(3);
      await expect.poll(() => cli(third, isSecure, "silences"), patience).toContain("survives");
      const listed = await cli(first, isSecure, "servers --json");
      expect(listed.match(/wss?:/g), listed).toEqual(Array(3).fill(isSecure ? "wss:" : "ws:"));
    }
  },
  240_000,
);

it("logs why an agent cannot connect", async () => {
  const cluster = await startCluster({
    servers: 1,
    agents: 1,
    serverEnv: { ...keyed, ...secure, RINGRIFT_HEALTH_SERVER_HOST: "0.0.0.0" },
    agentEnv: keyed,
  });
  onTestFinished(cluster.stop);
  const [[server], [agent]] = [cluster.servers, cluster.agents];
  assert(server !== undefined && agent !== undefined);
  const log = (): string => agent.program.output();
  await expect.poll(log, patience).toContain("closes unencrypted connections");
  await restart(agent, { RINGRIFT_MESH_TLS_CA_FILE: path("other.pem") });
  await expect.poll(log, patience).toContain("untrusted CA");
  await restart(agent, { ...secure, RINGRIFT_SERVERS: server.url.replace("127.0.0.1", "127.0.0.2") });
  await expect.poll(log, patience).toContain("does not match this address");
  await restart(server, plain);
  await restart(agent, {});
  await expect.poll(log, patience).toContain("does not use TLS");
  expect(log()).not.toContain("connection opened");
}, 240_000);

it("warns of an expiring CA, and changes to a new one without closing connections", async () => {
  const expiring = await writeAuthority("ca", 20 * 365 - 10);
  const env = { ...keyed, ...secure };
  const cluster = await startCluster({ servers: 1, agents: 1, serverEnv: env, agentEnv: env });
  onTestFinished(cluster.stop);
  const [[server], [agent]] = [cluster.servers, cluster.agents];
  assert(server !== undefined && agent !== undefined);
  await expect.poll(() => agent.program.output(), patience).toContain("connection opened");
  await expect.poll(() => cli(server, true, "node server-1"), patience).toContain("expires in 10.0 days");
  const expired = await writeAuthority("expired", 21 * 365);
  writeFileSync(path("ca.pem"), expired + expiring + (await writeAuthority("ca")));
  await expect.poll(() => server.program.output(), patience).toContain("renewed the TLS certificate");
  await expect
    .poll(() => cli(server, true, "node server-1 --json"), patience)
    .toContain("expires in 7300.0 days");
  expect(agent.program.output()).not.toContain("connection closed");
}, 240_000);
