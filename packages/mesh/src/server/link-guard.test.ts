import { rootCertificates } from "node:tls";
import { agentKey, type MeshKey } from "@ringrift/mesh-link";
import { fingerprint, nodeToken } from "@ringrift/mesh-link/internal";
import type { Revocations } from "@ringrift/protocol/internal";
import { expect, it, onTestFinished, vi } from "vitest";
import { LocalCluster } from "../../test/local-cluster.ts";
import { LinkGuard } from "./link-guard.ts";
import { asServerMesh } from "./server-mesh.ts";

const key = (kid: string, fill: number, notAfterMs: number | null = null): MeshKey => ({
  kid,
  secret: Buffer.alloc(32, fill),
  notAfterMs,
});
const [k1, k2] = [key("k1", 1), key("k2", 2)];
const own = agentKey(k1, "agent-1");
const ring = (...keys: MeshKey[]) => ({ keyring: { keys } });
const trusting = (...indexes: number[]) => ({
  tls: { ca: indexes.map((index) => rootCertificates[index]).join("\n") },
});
const revoked = (node: string, isBlocked: boolean, at = 1): { revocations: Revocations } => ({
  revocations: new Map([[node, { at, sources: [fingerprint(k1.secret)], credential: "node", isBlocked }]]),
});

it.each<[string, object, boolean, string?]>([
  ["a key is added", ring(k2, k1), false],
  ["its key expires", { wallMs: 9001 }, true, "key"],
  ["its key is removed", ring(k2), true, "key"],
  ["its key is removed and it reconnects", { ...ring(k2), hasReconnected: true }, true],
  ["its key is replaced", ring(key("k1", 9)), true, "refused_by_peer"],
  ["another node is revoked", revoked("agent-2", true), false],
  ["its name is blocked", revoked("agent-1", true), true],
  ["its key is revoked", revoked("agent-1", false), true, "refused_by_peer"],
  ["its certificate is revoked", { keyring: null, ...revoked("agent-1", false, 2) }, true],
  ["its previous certificate is revoked", { keyring: null, ...revoked("agent-1", false) }, false],
  ["a CA is added", trusting(2, 1, 0), false],
  ["a CA is removed", trusting(1), true, "certificate"],
])("rechecks an agent's link when %s", (_, change, isClosed, lockout) => {
  const state = {
    ...ring(key("k1", 1, 9000)),
    ...trusting(0, 1),
    revocations: new Map(),
    now: 0,
    wallMs: 9000,
    hasReconnected: false,
  };
  const [end, onLockedOut] = [vi.fn(), vi.fn()];
  const peer = { role: "agent", nodeId: "agent-1", kid: own.kid };
  const link = { peer, direction: "in", trust: { key: own, ca: state.tls.ca, issuedAtMs: 2000 }, end };
  const guard = new LinkGuard({
    local: { credentials: state, revocations: () => state.revocations },
    clock: { now: () => state.now, wallMs: () => state.wallMs },
    links: {
      all: () => (end.mock.calls.length === 0 ? [link] : []),
      allOfServers: () => [],
      has: () => state.hasReconnected,
    },
    onLockedOut,
  } as never);
  const checkAt = (now: number): void => {
    state.now = now;
    guard.check();
  };
  checkAt(0);
  expect(end).not.toHaveBeenCalled();
  Object.assign(state, change);
  checkAt(1000);
  expect(end).toHaveBeenCalledTimes(Number(isClosed));
  checkAt(5999);
  expect(onLockedOut).not.toHaveBeenCalled();
  for (const now of [6000, 7000]) {
    checkAt(now);
    expect(onLockedOut.mock.calls).toEqual(lockout === undefined ? [] : [[peer, lockout]]);
  }
});

it.each([
  ["out", "k1", 2, true],
  ["in", "k1", 2, false],
  ["out", "k2", 2, false],
  ["out", "k1", 1, false],
])(
  "after a rotation to k2, redials an %sbound server link with %s, of %i links: %s",
  (direction, ownKid, count, redials) => {
    const link = { peer: { role: "server", voter: "v2" }, direction, trust: { ownKid }, close: vi.fn() };
    new LinkGuard({
      local: { credentials: ring(key("agents/*", 3), k2, k1) },
      clock: { wallMs: () => 0 },
      links: { all: () => [], allOfServers: () => [link], of: () => Array(count).fill(link) },
    } as never).check();
    expect(link.close).toHaveBeenCalledTimes(Number(redials));
  },
);

it.each(["revocation", "key expiry"])(
  "applies a %s to a running server's links and node tokens",
  async (change) => {
    const cluster = new LocalCluster();
    onTestFinished(() => cluster.close());
    await cluster.reserve(1);
    const mesh = asServerMesh((await cluster.server(1, ring(k1))).mesh);
    await cluster.agent(1, ring(own));
    await vi.waitFor(() => expect(mesh.status().links).toHaveLength(1));
    const token = nodeToken({ keys: [own] }, "agent-1", 0) ?? "";
    expect(mesh.verifyNodeToken(token)).toBe("agent-1");
    const { revocations } = revoked("agent-1", true);
    if (change === "revocation") mesh.enforceRevocations(() => revocations);
    else mesh.reload({ ...ring(k2, key("k1", 1, Date.now() - 1000)), tls: null });
    expect(mesh.verifyNodeToken(token)).toBeNull();
    await vi.waitFor(() => expect(mesh.status().links).toEqual([]));
  },
);
