import { createHash, createHmac, randomBytes, timingSafeEqual } from "node:crypto";
import type { StartNumber } from "@ringrift/consensus/internal";
import type { NodeRole, PeerTiming } from "@ringrift/protocol";
import type { PeerIdentity, Revocations } from "@ringrift/protocol/internal";
import type { Credentials } from "../credentials/credentials.ts";
import {
  acceptedKey,
  keyType,
  type MeshKey,
  nodeOfKid,
  ownKeys,
  type ServerKeyring,
  signingKey,
} from "../credentials/keyring.ts";
import type { CertifiedPeer } from "../credentials/mesh-tls.ts";
import { MeshError } from "../mesh-error.ts";
import type { PeerFault } from "../peer-fault.ts";
import { electionsFit } from "./peer-timing.ts";

/** What is the same about this node on all its links. */
export interface LocalPeer {
  readonly clusterId: string;
  readonly role: NodeRole;
  readonly nodeId: string;
  readonly instance: string;
  readonly voter: string | null;
  /** Of a server: those of its present list. */
  voters: readonly string[];
  readonly start: StartNumber;
  readonly programVersion: string;
  readonly timing: PeerTiming;
  /** The versions of frames that it speaks. */
  readonly versions: { readonly oldest: number; readonly newest: number };
  /** Its credentials. A reload replaces them for later handshakes. */
  readonly credentials: Credentials;
  /** Only on servers. */
  revocations?: () => Revocations;
}

/** @throws MeshError `BAD_MESH_OPTIONS` when key or certificate are another node's */
export function verifyCredentials(
  { clusterId, role, nodeId }: Pick<LocalPeer, "clusterId" | "role" | "nodeId">,
  { keyring, tls }: Credentials,
): void {
  const name = tls?.name ?? { clusterId, role, nodeId };
  if (name.clusterId !== clusterId || name.role !== role || name.nodeId !== nodeId)
    throw new MeshError(
      `The certificate was issued to ${name.role} ${name.nodeId} in cluster ${name.clusterId}, but this is ${role} ${nodeId} in cluster ${clusterId}.`,
      { code: "BAD_MESH_OPTIONS", nextStep: "Issue a separate certificate for each node." },
    );
  if (role === "server" && keyring?.keys.every(({ kid }) => keyType(kid) === "shared"))
    throw new MeshError(
      `Server ${nodeId} has no cluster key. A shared agent key authenticates only agents.`,
      {
        code: "BAD_MESH_OPTIONS",
        nextStep: "List the cluster key before the shared agent key in the keyring.",
      },
    );
  const foreign = keyring?.keys.find(
    ({ kid }) => nodeOfKid(kid) !== null && (role === "server" || nodeOfKid(kid) !== nodeId),
  );
  if (foreign !== undefined)
    throw new MeshError(
      `Key ${foreign.kid} is the node key of a specific agent and cannot be used by ${role} ${nodeId}.`,
      {
        code: "BAD_MESH_OPTIONS",
        nextStep: "Use the cluster key on servers. On each agent, use the node key issued for its node ID.",
      },
    );
}

/** Replaces the credentials of this node. @throws as {@link verifyCredentials} */
export function takeCredentials(local: LocalPeer, credentials: Credentials): void {
  verifyCredentials(local, credentials);
  local.credentials.keyring = credentials.keyring;
  local.credentials.tls = credentials.tls;
  local.credentials.ca = credentials.ca ?? null;
}

/** Why a peer was refused; counted on this side, never sent to the peer. */
export type RefusalReason =
  | "origin_header"
  | "not_loopback"
  | "version"
  | "cluster"
  | "role"
  | "voter_unknown"
  | "timing"
  | "wrong_server"
  | "duplicate_node"
  | "key"
  | "revoked"
  | "certificate"
  | PeerFault
  | "handshake_timeout"
  | "address_blocked"
  | "too_many"
  | "old_incarnation"
  | "not_running"
  | "refused_by_peer";

/** This node's identity for one new link: a fresh nonce, and the key that signs now. */
export function identityFor(local: LocalPeer, nowMs: number, dialer?: PeerIdentity): PeerIdentity {
  return {
    version: local.versions.newest,
    oldestVersion: local.versions.oldest,
    clusterId: local.clusterId,
    role: local.role,
    nodeId: local.nodeId,
    instance: local.instance,
    voter: local.voter,
    votersDigest: votersDigest(local.voters),
    boot: local.start.value,
    programVersion: local.programVersion,
    timing: local.timing,
    nonce: randomBytes(32).toString("hex"),
    kid: signingKid(local, dialer?.kid ?? null, nowMs),
  };
}

/**
 * The dialer's key where it is accepted: a node that was away during a rotation has only the old
 * one.
 */
function signingKid(
  { credentials: { keyring }, role }: LocalPeer,
  dialerKid: string | null,
  nowMs: number,
): string | null {
  if (keyring === null) return null;
  const key = acceptedKey(keyring, dialerKid, nowMs) ?? signingKey(ownKeys(keyring, role), nowMs);
  return key?.kid ?? null;
}

/** Servers with different lists of voters have different digests. */
export function votersDigest(voters: readonly string[]): string {
  return createHash("sha256").update(JSON.stringify(voters.toSorted())).digest("hex").slice(0, 16);
}

/** Both sides of one link. */
export interface Parties {
  readonly dialer: PeerIdentity;
  readonly acceptor: PeerIdentity;
}
export type Side = "dialer" | "acceptor";

/**
 * The proof of one side, HMAC-SHA-256 in hex over both identities and the direction; null without a
 * key.
 */
export function prove(
  keyring: ServerKeyring | null,
  parties: Parties,
  side: Side,
  nowMs: number,
): string | null {
  if (keyring === null) return null;
  const key = keyOf(keyring, parties, side, nowMs);
  return key === null ? null : macOf(key.secret, parties, side).toString("hex");
}

/**
 * Whether this node accepts the dialer's key. Without a common key neither side can prove anything.
 */
export function knowsKey(keyring: ServerKeyring | null, { kid }: PeerIdentity, nowMs: number): boolean {
  return keyring === null ? kid === null : acceptedKey(keyring, kid, nowMs) !== null;
}

/**
 * Whether the other side's proof is valid. A node without a keyring accepts only peers without a
 * key.
 */
export function proofHolds(
  keyring: ServerKeyring | null,
  parties: Parties,
  side: Side,
  mac: string | null,
  nowMs: number,
): boolean {
  if (keyring === null) return mac === null && parties[side].kid === null;
  const key = keyOf(keyring, parties, side, nowMs);
  if (key === null || mac === null) return false;
  const given = Buffer.from(mac, "hex");
  const expected = macOf(key.secret, parties, side);
  return given.length === expected.length && timingSafeEqual(given, expected);
}

/** The key of one agent is valid only for connections that this agent opened, for both sides. */
function keyOf(
  keyring: ServerKeyring,
  { dialer, acceptor }: Parties,
  side: Side,
  nowMs: number,
): MeshKey | null {
  const { kid } = side === "dialer" ? dialer : acceptor;
  if (kid === null || (keyType(kid) !== "cluster" && dialer.role !== "agent")) return null;
  if ((nodeOfKid(kid) ?? dialer.nodeId) !== dialer.nodeId) return null;
  return acceptedKey(keyring, kid, nowMs);
}

function macOf(secret: Uint8Array, { dialer, acceptor }: Parties, side: Side): Buffer {
  const text = JSON.stringify(["ringrift-mesh", side, fieldsOf(dialer), fieldsOf(acceptor)]);
  return createHmac("sha256", secret).update(text).digest();
}

// A list, since the order of an object's keys is the sender's choice.
function fieldsOf(peer: PeerIdentity): readonly unknown[] {
  return [
    peer.version,
    peer.oldestVersion,
    peer.clusterId,
    peer.role,
    peer.nodeId,
    peer.instance,
    peer.voter,
    peer.votersDigest,
    peer.boot,
    peer.programVersion,
    peer.timing.heartbeatMs,
    ...electionFields(peer.timing),
    peer.nonce,
    peer.kid,
  ];
}

function electionFields({ election }: PeerTiming): readonly unknown[] {
  if (election === null) return [null];
  return [
    election.heartbeatMs,
    election.electionTimeoutMinMs,
    election.electionTimeoutMaxMs,
    election.leaseMs,
  ];
}

/** The newest version of frames that both speak; null when there is none. */
function commonVersion(
  { versions }: Pick<LocalPeer, "versions">,
  peer: Pick<PeerIdentity, "version" | "oldestVersion">,
): number | null {
  const newest = Math.min(versions.newest, peer.version);
  return newest >= Math.max(versions.oldest, peer.oldestVersion) ? newest : null;
}

/** Why the identity that the peer claims is refused, before any proof; null when it is not. */
export function claimProblem(local: LocalPeer, peer: PeerIdentity): RefusalReason | null {
  if (commonVersion(local, peer) === null) return "version";
  if (peer.clusterId !== local.clusterId) return "cluster";
  if (peer.nodeId === local.nodeId) return "duplicate_node";
  if (peer.role === "agent") return peer.voter === null && local.role === "server" ? null : "role";
  if (peer.voter === null) return "voter_unknown";
  if (local.role === "agent") return null;
  if (peer.voter === local.voter) return "voter_unknown";
  return electionsFit(local.timing.election, peer.timing.election) ? null : "timing";
}

/** Whether a server talks with this other one, though its list does not name it. */
export function isNewToList(local: LocalPeer, peer: PeerIdentity): boolean {
  return local.role === "server" && !local.voters.includes(peer.voter ?? "");
}

/**
 * Why the certificate does not prove the peer's identity; null when it does, and without mutual
 * TLS.
 *
 * @param voter the voter that the peer should be; null for an agent
 */
export function certificateProblem(
  local: LocalPeer,
  peer: PeerIdentity,
  certified: CertifiedPeer | null,
  voter: string | null,
): RefusalReason | null {
  if (local.credentials.tls === null) return null;
  const isProven =
    certified !== null &&
    certified.clusterId === local.clusterId &&
    certified.role === peer.role &&
    certified.nodeId === peer.nodeId &&
    (voter === null || certified.speaksFor(voter));
  return isProven ? null : "certificate";
}
