import { spawnSync } from "node:child_process";
import { rmSync } from "node:fs";
import { afterAll, afterEach, expect, it, onTestFinished } from "vitest";
import { restart as migrate } from "../harness/backends/migration.ts";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { ApiClient, SecretFiles } from "../harness/cluster/api-client.ts";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { todaysPrograms } from "../harness/cluster/program.ts";
import { unpackRelease } from "../harness/releases/released.ts";
import { startEtcd } from "../harness/services/etcd.ts";

type Three = [Member, Member, Member];

const secrets = new SecretFiles();
const apiToken = secrets.write("api.token");
const serverEnv = { RINGRIFT_API_TOKEN_FILE: apiToken.file };
let cluster: Cluster;
afterEach(() => cluster?.stop());
afterAll(() => secrets.remove());

async function expectEverywhere(client: ApiClient, status: number): Promise<void> {
  for (const { id, url } of cluster.servers)
    await expect.poll(() => client.at(url).status("GET /v1/audit"), { message: id }).toBe(status);
}

async function restart(server: Member, programs: string): Promise<void> {
  await server.program.kill("SIGTERM");
  server.programs = programs;
  server.start();
  await agreedLeader(cluster.servers, cluster.servers);
}

it.each(["mesh", "etcd"])(
  "tokens, sign-outs and the audit log survive crashes and a lost disk (%s)",
  async (elector) => {
    const etcd = elector === "etcd" ? await startEtcd(1) : null;
    onTestFinished(() => etcd?.stop());
    const backend = etcd && { RINGRIFT_ELECTOR: "etcd", RINGRIFT_ETCD_ENDPOINTS: etcd.members[0]?.url ?? "" };
    cluster = await startCluster({ servers: 3, agents: 0, serverEnv: { ...serverEnv, ...backend } });
    await agreedLeader(cluster.servers, cluster.servers);
    const [first, second, third] = cluster.servers as Three;
    const admin = new ApiClient(first.url, apiToken.value);
    const token = await admin.createToken("kept", "viewer");
    const kept = new ApiClient(first.url, token);
    const revoked = new ApiClient(first.url, await admin.at(second.url).createToken("revoked", "admin"));
    const expiring = new ApiClient(first.url, await admin.createToken("expiring", "viewer", 15));
    const [session, signedOut] = [await kept.signIn(token), await kept.signIn(token)];
    for (const client of [expiring, kept, revoked, signedOut]) await expectEverywhere(client, 200);
    await expectEverywhere(new ApiClient(first.url), 401);

    await third.program.kill("SIGKILL");
    await expect.poll(() => admin.status("DELETE /v1/tokens/revoked")).toBe(200);
    await signedOut.call("DELETE /v1/session");
    await expect
      .poll(async () => (await admin.audit()).warnings)
      .toEqual([expect.stringContaining("server-3")]);
    const { entries } = await admin.audit("category=change");
    third.start();
    await expectEverywhere(signedOut, 401);
    await expectEverywhere(revoked, 403);
    await expectEverywhere(expiring, 403);

    for (const server of cluster.servers) await server.program.kill("SIGKILL");
    rmSync(first.dataDir, { recursive: true });
    for (const server of cluster.servers) server.start();
    for (const client of [kept, session]) await expectEverywhere(client, 200);
    await expectEverywhere(signedOut, 401);
    await expectEverywhere(revoked, 403);
    for (const { url, dataDir } of cluster.servers) {
      await expect
        .poll(() => admin.at(url).audit("category=change"))
        .toMatchObject({ entries, warnings: [] });
      expect(spawnSync("grep", ["-rlF", token.slice(4), dataDir], { encoding: "utf8" }).stdout).toBe("");
    }

    // A server that restarts without a quorum still knows the tokens.
    for (const { program } of [...cluster.servers, ...(etcd?.members ?? [])]) await program.kill("SIGKILL");
    second.start();
    await expect.poll(() => kept.at(second.url).status("GET /v1/audit")).toBe(200);
    expect(await revoked.at(second.url).status("GET /v1/audit")).toBe(403);
  },
);

it("tokens, sessions and the audit log survive an upgrade and a rollback", async () => {
  const release = unpackRelease();
  onTestFinished(release.remove);
  cluster = await startCluster({
    servers: 3,
    agents: 0,
    serverEnv,
    programs: (id) => (id === "server-3" ? release.programs : todaysPrograms),
  });
  await agreedLeader(cluster.servers, cluster.servers);
  const [first, , last] = cluster.servers as Three;
  const admin = new ApiClient(first.url, apiToken.value);
  const session = await admin.at(last.url).signIn(apiToken.value);
  const viewer = new ApiClient(first.url, await admin.createToken("viewer", "viewer"));
  await expectEverywhere(viewer, 200);
  await expect.poll(async () => (await admin.audit()).warnings).toEqual([]);
  expect(last.program.output()).not.toContain("bad_frame");

  await restart(last, todaysPrograms);
  for (const programs of [release.programs, todaysPrograms]) {
    for (const server of cluster.servers) await restart(server, programs);
    for (const client of [viewer, session]) await expectEverywhere(client, 200);
    expect((await viewer.audit("search=token+viewer")).total).toBe(1);
  }
});

it("tokens, sign-outs and node revocations survive a migration to etcd and back", async () => {
  const etcd = await startEtcd(1);
  onTestFinished(etcd.stop);
  cluster = await startCluster({ servers: 3, agents: 1, serverEnv });
  await agreedLeader([...cluster.servers, ...cluster.agents], cluster.servers);
  const [{ url }] = cluster.servers as Three;
  const admin = new ApiClient(url, apiToken.value);
  const token = await admin.createToken("kept", "viewer");
  const kept = new ApiClient(url, token);
  await expect.poll(() => admin.status("POST /v1/nodes/agent-1/revoke", {})).toBe(200);
  // Each token is revoked on one backend while the other's outdated copy still has it.
  let outgoing = new ApiClient(url, await admin.createToken("rotated", "admin"));
  for (const backend of [etcd, null, etcd]) {
    const signedOut = await kept.signIn(token);
    await signedOut.call("DELETE /v1/session");
    expect(await admin.status("DELETE /v1/tokens/rotated")).toBe(200);
    const incoming = new ApiClient(url, await admin.createToken("rotated", "admin"));
    await migrate(cluster.servers, backend);
    await agreedLeader(cluster.servers, cluster.servers);
    for (const client of [kept, incoming]) await expectEverywhere(client, 200);
    await expectEverywhere(outgoing, 403);
    await expectEverywhere(signedOut, 401);
    for (const server of cluster.servers) {
      expect((await server.status()).cluster.elector).toBe(backend ? "etcd" : "mesh");
      const members = await admin.at(server.url).call("GET /v1/members");
      expect(await members.json()).toMatchObject({ revoked: [{ id: "agent-1" }] });
    }
    outgoing = incoming;
  }
});
