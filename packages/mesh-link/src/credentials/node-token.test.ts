import type { PeerIdentity } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { prove } from "../handshake/auth.ts";
import { joinToken } from "../joining/join-token.ts";
import { fingerprint } from "./fingerprints.ts";
import { acceptedKey, agentKey, type MeshKey, parseKeyring } from "./keyring.ts";
import { nodeToken, verifyNodeToken } from "./node-token.ts";

const cluster: MeshKey = { kid: "k1", secret: Buffer.alloc(32, 1), notAfterMs: 10 };
const shared: MeshKey = { kid: "agents/*", secret: Buffer.alloc(32, 2), notAfterMs: 10 };
const own = agentKey(cluster, "gpu-1");
const server = { keys: [cluster, shared] };

it.each([cluster, shared, own])("a token from $kid is valid for as long as its key", (key) => {
  const token = nodeToken({ keys: [key] }, "gpu-1", 0) ?? "";
  expect(verifyNodeToken(server, token, 0)).toBe("gpu-1");
  expect(verifyNodeToken(server, token, 11)).toBeNull();
  const replaced = server.keys.map((each) => ({ ...each, secret: Buffer.alloc(32, 3) }));
  expect(verifyNodeToken({ keys: replaced }, token, 0)).toBeNull();
});

it("rejects every single-character change of a token", () => {
  const token = [...(nodeToken({ keys: [own] }, "gpu-1", 0) ?? "")];
  for (const [index, original] of token.entries())
    for (const other of ["", "A", "x", "é", ".", "\n"].filter((each) => each !== original))
      expect(verifyNodeToken(server, token.with(index, other).join(""), 0)).toBeNull();
});

it("derives nothing for another node from a node key", () => {
  expect(nodeToken({ keys: [own] }, "gpu-2", 0)).toBeNull();
  expect(acceptedKey(server, "k1/gpu-10/xxxxx", 0)?.secret).not.toEqual(agentKey(own, "gpu-10").secret);
});

it("derives neither node keys nor join tokens from a shared agent key", () => {
  const keyring = parseKeyring(`agents/*:${Buffer.alloc(32).toString("base64")}`, "test");
  expect(() => joinToken(keyring, 0)).toThrow("no valid cluster key");
  for (const kid of ["agents/gpu-1", "agents/*/gpu-1", "k1/*"])
    expect(acceptedKey(server, kid, 0)).toBeNull();
});

it.each([shared, own])("$kid is valid only on connections that an agent opens", ({ kid }) => {
  const peer = (role: string): PeerIdentity =>
    ({ role, kid, nodeId: "gpu-1", timing: { election: null } }) as PeerIdentity;
  for (const side of ["dialer", "acceptor"] as const) {
    expect(prove(server, { dialer: peer("agent"), acceptor: peer("server") }, side, 0)).not.toBeNull();
    expect(prove(server, { dialer: peer("server"), acceptor: peer("server") }, side, 0)).toBeNull();
  }
});

it.each([
  [true, [null, null]],
  [false, [null, "gpu-1"]],
])("rejects a revoked node key, and any token of a blocked name (blocked: %s)", (isBlocked, nodes) => {
  const revocations = new Map([
    ["gpu-1", { at: 1, sources: [fingerprint(cluster.secret)], credential: "node" as const, isBlocked }],
  ]);
  const tokens = [own, shared].map((key) => nodeToken({ keys: [key] }, "gpu-1", 0) ?? "");
  expect(tokens.map((token) => verifyNodeToken({ ...server, revocations }, token, 0))).toEqual(nodes);
});
