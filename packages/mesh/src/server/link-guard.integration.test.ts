import { agentKey, type Credentials, type MeshKey } from "@ringrift/mesh-link";
import { fingerprint, nodeToken } from "@ringrift/mesh-link/internal";
import type { Revocations } from "@ringrift/protocol/internal";
import { describe, it, type TestContext } from "vitest";
import { eventually, LocalCluster, type LocalNode, linkOf } from "../../test/local-cluster.ts";
import { asServerMesh } from "./server-mesh.ts";

const key = (kid: string, fill: number): MeshKey => ({
  kid,
  secret: Buffer.alloc(32, fill),
  notAfterMs: null,
});
const [k1, k2, shared] = [key("k1", 1), key("k2", 2), key("agents/*", 3)];
const own = agentKey(k1, "agent-1");
const ring = (...keys: MeshKey[]): Credentials => ({ keyring: { keys }, tls: null });
const kids = ({ mesh }: LocalNode): string =>
  mesh
    .status()
    .links.map(({ kid }) => kid)
    .sort()
    .join();

async function reserve({ onTestFinished }: TestContext, servers: number): Promise<LocalCluster> {
  const cluster = new LocalCluster();
  onTestFinished(() => cluster.close());
  await cluster.reserve(servers);
  return cluster;
}

describe.concurrent("a server", () => {
  it.for(["removed", "replaced", "expired"] as const)(
    "closes only the links of a key that is %s",
    async (how, context) => {
      const cluster = await reserve(context, 1);
      const server = await cluster.server(1, ring(k2, k1, shared));
      await cluster.agent(1, ring(own));
      const other = await cluster.agent(2, ring(shared));
      await eventually("both connect", () => kids(server) === "agents/*,k1/agent-1");
      const rest = {
        removed: [],
        replaced: [key("k1", 9)],
        expired: [{ ...k1, notAfterMs: Date.now() + 1200 }],
      };
      server.mesh.reload(ring(k2, ...rest[how], shared));
      await eventually("one remains", () => kids(server) === "agents/*");
      context.expect(other.logged.join()).not.toContain("connection closed");
    },
  );

  it("reports a locked-out agent that never retries", async (context) => {
    const cluster = await reserve(context, 1);
    const server = await cluster.server(1, ring(k1));
    const agent = await cluster.agent(1, ring(own));
    await eventually("it connects", () => kids(server) !== "");
    server.mesh.reload(ring(k2));
    await eventually("it is disconnected", () => kids(server) === "");
    await agent.mesh.stop();
    await eventually("it is reported", () =>
      server.events.some((event) => event.type === "refused" && event.refusal.address === null),
    );
  });

  it("moves its server links to a new signing key, never to a shared agent key", async (context) => {
    const cluster = await reserve(context, 2);
    const servers = await Promise.all([1, 2].map((index) => cluster.server(index, ring(shared, k1))));
    await eventually("they connect", () => servers.every((each) => kids(each) === "k1,k1"));
    for (const { mesh } of servers) mesh.reload(ring(shared, k2, k1));
    await eventually("they use k2", () => servers.every((each) => kids(each) === "k2,k2"));
    context.expect(() => servers[0]?.mesh.reload(ring(shared))).toThrow("no cluster key");
  });

  it("knows the key of an agent that is connected only to others", async (context) => {
    const cluster = await reserve(context, 4);
    const servers = await Promise.all([1, 2, 3, 4].map((index) => cluster.server(index, ring(k1))));
    await cluster.agent(1, ring(own));
    await eventually("all list it", () =>
      servers.every(({ mesh }) => mesh.status().members.some(({ kid }) => kid === own.kid)),
    );
  });

  it("rejects a revoked agent and its token, although another server still vouches for it", async (context) => {
    const cluster = await reserve(context, 2);
    const [server] = await Promise.all([cluster.server(1, ring(k1)), cluster.server(2, ring(k1))]);
    const mesh = asServerMesh(server.mesh);
    let revocations: Revocations = new Map();
    mesh.enforceRevocations(() => revocations);
    await cluster.agent(1, ring(own));
    await eventually("it connects", () => kids(server).includes(own.kid));
    const token = nodeToken({ keys: [own] }, "agent-1", 0) ?? "";
    context.expect(mesh.verifyNodeToken(token)).toBe("agent-1");
    for (const isBlocked of [false, true]) {
      revocations = new Map([
        ["agent-1", { at: 1, sources: [fingerprint(k1.secret)], credential: "node", isBlocked }],
      ]);
      context.expect(mesh.verifyNodeToken(token)).toBeNull();
    }
    await eventually("it is rejected", () => mesh.status().refused.revoked !== undefined);
    context.expect(linkOf(mesh.status(), "agent-1")).toBe("absent");
  });
});
