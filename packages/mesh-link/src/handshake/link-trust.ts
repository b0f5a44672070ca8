import type { PeerIdentity } from "@ringrift/protocol/internal";
import { acceptedKey, type MeshKey, type ServerKeyring } from "../credentials/keyring.ts";
import type { LocalPeer } from "./auth.ts";

/** What a handshake relied on, so that the link can be closed once that is no longer valid. */
export interface LinkTrust {
  /** The key that the peer proved. */
  readonly key: MeshKey | null;
  /** The key that this side signed with. */
  readonly ownKid: string | null;
  /** The PEM bundle that the peer's certificate was verified against. */
  readonly ca: string | null;
  /** The `notBefore` of the peer's client certificate, in milliseconds since 1970. */
  readonly issuedAtMs: number | null;
}

export function keyringOf({ credentials: { keyring }, revocations }: LocalPeer): ServerKeyring | null {
  return keyring && { keys: keyring.keys, revocations: revocations?.() };
}

export function peerKeyOf(local: LocalPeer, { kid }: PeerIdentity, nowMs: number): MeshKey | null {
  const keyring = keyringOf(local);
  return keyring && acceptedKey(keyring, kid, nowMs);
}

/** Without mutual TLS, only the dialer verifies a certificate. */
export function trustedCa({ credentials: { tls, ca } }: LocalPeer, direction: "in" | "out"): string | null {
  return tls?.ca ?? (direction === "out" ? ca : null) ?? null;
}

/** Whether an agent's name is blocked, or its certificate predates its last revocation. */
export function isRevoked(local: LocalPeer, peer: PeerIdentity, issuedAtMs: number | null): boolean {
  const revocation = peer.role === "agent" ? local.revocations?.().get(peer.nodeId) : undefined;
  if (revocation === undefined) return false;
  return revocation.isBlocked || (issuedAtMs !== null && issuedAtMs <= revocation.at * 1000);
}
