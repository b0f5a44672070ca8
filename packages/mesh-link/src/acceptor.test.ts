import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { TLSSocket } from "node:tls";
import type { NodeRole } from "@ringrift/protocol";
import { expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { Acceptor } from "./acceptor.ts";
import { fingerprint } from "./credentials/fingerprints.ts";
import { agentKey, currentNodeKey, type MeshKey } from "./credentials/keyring.ts";
import type { MeshTls } from "./credentials/mesh-tls.ts";
import { type LocalPeer, type RefusalReason, takeCredentials } from "./handshake/auth.ts";
import { connectHandshake } from "./handshake/handshake.ts";
import type { Link } from "./link.ts";

const nowMs = 1_800_000_000_000;
const key = (kid: string, fill: number, notAfterMs: number | null = null): MeshKey => ({
  kid,
  secret: Buffer.alloc(32, fill),
  notAfterMs,
});
const [cluster, shared] = [key("k1", 1), key("agents/*", 2)];
const own = agentKey(cluster, "gpu-1");
const holding = (...keys: MeshKey[]) => ({
  credentials: { keyring: keys.length === 0 ? null : { keys }, tls: null },
});
const mutualTls = { credentials: { keyring: null, tls: { ca: "CA" } as MeshTls } };
const revoked = (isBlocked: boolean) => ({
  revocations: () =>
    new Map([
      [
        "gpu-1",
        { at: nowMs / 1000, sources: [fingerprint(cluster.secret)], credential: "node" as const, isBlocked },
      ],
    ]),
});
const reissued = currentNodeKey({ keys: [], revocations: revoked(false).revocations() }, cluster, "gpu-1");
const asServer = { role: "server", voter: "gpu-1" } as const;

function peer(role: NodeRole, nodeId: string, fields: Partial<LocalPeer> = {}): LocalPeer {
  return {
    ...{ clusterId: "lab", role, nodeId, instance: randomUUID(), programVersion: "1" },
    voter: role === "server" ? nodeId : null,
    voters: ["server-1", "gpu-1"],
    start: { value: 1 } as LocalPeer["start"],
    timing: { heartbeatMs: 200, election: null },
    versions: { oldest: 6, newest: 6 },
    ...(role === "server" ? holding(cluster, shared) : holding(own)),
    ...fields,
  };
}

interface Handshake {
  readonly server?: Partial<LocalPeer>;
  readonly client?: Partial<LocalPeer>;
  /** How the connection appears to the server. Default: unencrypted, from another host. */
  readonly socket?: object;
  readonly origin?: string;
  /** The voter that the client means to reach. */
  readonly meant?: string;
  readonly onLink?: (link: Link) => void;
  readonly refusal?: RefusalReason;
  /** Returns the fields to replace in the client's frame of that type. */
  readonly hello?: () => object;
  readonly proof?: (server: LocalPeer, frame: object) => object;
}

/** Starts an acceptor on loopback. The result connects to it, and resolves with `linked` or its reason to refuse. */
async function serve(attempt: Handshake): Promise<() => Promise<string>> {
  const { socket = { remoteAddress: "192.0.2.7" }, origin, refusal = null } = attempt;
  const [local, client] = [
    peer("server", "server-1", attempt.server),
    peer("agent", "gpu-1", attempt.client),
  ];
  const clock = { now: () => 0, wallMs: () => nowMs };
  let outcome = Promise.withResolvers<string>();
  const acceptor = new Acceptor({
    ...{ local, clock, admit: () => refusal },
    onLink: (link) => attempt.onLink?.(link),
    onRefused: (reason) => outcome.resolve(reason),
  });
  const http = createServer().on("upgrade", (request, connection, head) =>
    acceptor.handleUpgrade(Object.create(request, { socket: { value: socket } }), connection, head),
  );
  await once(http.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    acceptor.stop();
    http.close();
  });
  return () => {
    outcome = Promise.withResolvers();
    const webSocket = new WebSocket(`ws://127.0.0.1:${(http.address() as AddressInfo).port}`, { origin });
    const send = webSocket.send.bind(webSocket);
    webSocket.send = (text) => {
      const frame: { readonly type: "hello" | "proof" } = JSON.parse(String(text));
      send(JSON.stringify({ ...frame, ...attempt[frame.type]?.(local, frame) }));
    };
    const terms = { local: client, clock, certified: () => null, admit: () => null };
    connectHandshake(webSocket, terms, attempt.meant ?? null, {
      onLink: () => outcome.resolve("linked"),
      onRefused: () => {},
    });
    return outcome.promise;
  };
}

function certified(
  name: string,
  { authorized = true, issuedAtMs = nowMs, server = {}, client = {} } = {},
): Handshake {
  const certificate = {
    subjectAltName: `URI:ringrift://${name}`,
    validFrom: new Date(issuedAtMs).toUTCString(),
    checkIP: (address: string) => (address === "192.0.2.7" ? address : undefined),
  };
  const socket = { remoteAddress: "192.0.2.7", authorized, getPeerX509Certificate: () => certificate };
  return {
    server: { ...mutualTls, ...server },
    client: { ...holding(), ...client },
    socket: Object.setPrototypeOf(socket, TLSSocket.prototype),
  };
}
const keyless = { server: holding(), client: holding() };
const loopback = { socket: { remoteAddress: "127.0.0.1" } };
const voting = (voter: string): Handshake =>
  certified("lab/server/gpu-1", { client: { ...asServer, voter } });
const revokeDuringHandshake = (server: LocalPeer): object => {
  server.revocations = revoked(true).revocations;
  return {};
};

// The client checks the server's proof first, so it is the one that detects a different secret.
it.each<[string, string, Handshake]>([
  ["a node key", "linked", {}],
  ["a shared agent key", "linked", { client: holding(shared) }],
  ["a server with the cluster key", "linked", { client: { ...asServer, ...holding(shared, cluster) } }],
  ["a server with only a node key", "key", { client: asServer }],
  ["a key that is about to expire", "linked", { server: holding(key("k1", 1, nowMs)) }],
  ["an expired key", "key", { server: holding(key("k1", 1, nowMs - 1), shared) }],
  ["a removed key", "key", { server: holding(key("k2", 1)) }],
  ["no key", "key", { client: holding() }],
  ["a wrong secret", "refused_by_peer", { client: holding(key(own.kid, 9)) }],
  ["another node's key", "refused_by_peer", { client: holding(agentKey(cluster, "gpu-2")) }],
  ["a wrong proof", "key", { proof: () => ({ mac: "0".repeat(64) }) }],
  ["no proof", "key", { proof: () => ({ mac: null }) }],
  ["an altered name", "refused_by_peer", { client: holding(cluster), hello: () => ({ nodeId: "gpu-2" }) }],
  ["a blocked name", "revoked", { server: revoked(true) }],
  ["a blocked name with the cluster key", "revoked", { server: revoked(true), client: holding(cluster) }],
  ["a revocation during the handshake", "revoked", { client: holding(shared), proof: revokeDuringHandshake }],
  ["a revoked key after readmission", "refused_by_peer", { server: revoked(false) }],
  ["a new key after readmission", "linked", { server: revoked(false), client: holding(reissued) }],
  ["another cluster", "cluster", { client: { clusterId: "other" } }],
  ["an unsupported version", "version", { client: { versions: { oldest: 1, newest: 5 } } }],
  ["the server's own name", "duplicate_node", { client: { nodeId: "server-1" } }],
  ["an agent that claims a vote", "role", { client: { voter: "gpu-1" } }],
  ["a peer that the server does not admit", "old_incarnation", { refusal: "old_incarnation" }],
  [
    "a server that claims this server's vote",
    "voter_unknown",
    { client: { ...asServer, ...holding(cluster), voter: "server-1" } },
  ],
  [
    "a server that expects another one",
    "refused_by_peer",
    { client: { ...asServer, ...holding(cluster) }, meant: "server-3" },
  ],
  ["a browser", "origin_header", { origin: "http://localhost" }],
  ["a keyless cluster on loopback", "linked", { ...keyless, ...loopback }],
  ["a keyless cluster on the network", "not_loopback", keyless],
  ["a key for a keyless server", "key", { server: holding(), ...loopback }],
  ["a valid certificate", "linked", certified("lab/agent/gpu-1")],
  ["an unverified certificate", "certificate", certified("lab/agent/gpu-1", { authorized: false })],
  ["no certificate", "certificate", { ...keyless, server: mutualTls }],
  ["no server certificate", "refused_by_peer", certified("lab/agent/gpu-1", { client: mutualTls })],
  ["another node's certificate", "certificate", certified("lab/agent/gpu-2")],
  ["another cluster's certificate", "certificate", certified("other/agent/gpu-1")],
  ["an agent's certificate on a server", "certificate", certified("lab/agent/gpu-1", { client: asServer })],
  ["a certified voter name", "linked", voting("gpu-1")],
  ["another voter's name", "certificate", voting("server-3")],
  ["a certified voter address", "linked", voting("192.0.2.7:8790")],
  ["another voter's address", "certificate", voting("192.0.2.8:8790")],
  ["a revoked certificate", "revoked", certified("lab/agent/gpu-1", { server: revoked(false) })],
  [
    "a newer certificate",
    "linked",
    certified("lab/agent/gpu-1", { server: revoked(false), issuedAtMs: nowMs + 1000 }),
  ],
])("ends a handshake with %s as %s", async (_, outcome, attempt) => {
  const connect = await serve(attempt);
  expect(await connect()).toBe(outcome);
});

it("records the key, CA and certificate date that a link relies on", async () => {
  const server = { credentials: { ...mutualTls.credentials, keyring: { keys: [cluster] } } };
  const links: Link[] = [];
  const connect = await serve({
    ...certified("lab/agent/gpu-1", { server, client: holding(own) }),
    onLink: (link) => links.push(link),
  });
  await connect();
  expect(links[0]?.trust).toEqual({ key: own, ownKid: own.kid, ca: "CA", issuedAtMs: nowMs });
});

it("does not accept a proof twice", async () => {
  const proofs: object[] = [];
  const connect = await serve({ proof: (_, frame) => (proofs.push(frame) > 1 ? { ...proofs[0] } : {}) });
  expect([await connect(), await connect()]).toEqual(["linked", "key"]);
});

it.each<[string, string, Handshake]>([
  ["no key", "address_blocked", { client: holding() }],
  ["a revoked key", "revoked", { server: revoked(true) }],
])("refuses repeated attempts with %s as %s", async (_, outcome, attempt) => {
  const connect = await serve(attempt);
  for (let count = 0; count < 20; count += 1) await connect();
  expect(await connect()).toBe(outcome);
});

const issuedTo = (fields: object) => ({
  credentials: {
    keyring: null,
    tls: { name: { clusterId: "lab", role: "agent", nodeId: "gpu-1", ...fields } } as MeshTls,
  },
});
it.each([
  ["server", holding(shared, cluster), [holding(shared), holding(cluster, own)]],
  ["agent", holding(own, shared), [holding(agentKey(cluster, "gpu-2"))]],
  ["agent", issuedTo({}), [{ clusterId: "other" }, { role: "server" }, { nodeId: "gpu-2" }].map(issuedTo)],
] as const)("loads only credentials that belong to this %s", (role, valid, invalid) => {
  const local = peer(role, "gpu-1");
  takeCredentials(local, { ...valid.credentials, ca: "CA" });
  for (const { credentials } of invalid)
    expect(() => takeCredentials(local, credentials)).toThrow(
      expect.objectContaining({ code: "BAD_MESH_OPTIONS" }),
    );
  expect(local.credentials).toEqual({ ...valid.credentials, ca: "CA" });
});
