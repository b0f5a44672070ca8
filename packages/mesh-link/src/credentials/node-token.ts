import { createHmac, timingSafeEqual } from "node:crypto";
import {
  acceptedKey,
  type Keyring,
  type MeshKey,
  nodeOfKid,
  type ServerKeyring,
  signingKey,
} from "./keyring.ts";

/** A bearer token for the API that does not reveal the key. Null without a valid key for this node. */
export function nodeToken(keyring: Keyring, nodeId: string, nowMs: number): string | null {
  const key = signingKey(keyring, nowMs);
  return key === null ? null : tokenOf(key, nodeId);
}

/** The node ID in a valid token; null for any other text. */
export function verifyNodeToken(keyring: ServerKeyring | null, token: string, nowMs: number): string | null {
  const [, claim = ""] = /^rrn_([\w-]{1,400})\.[\w-]{43}$/.exec(token) ?? [];
  const [, kid, nodeId] = /^([^:]+):([\w.-]{1,100})$/.exec(Buffer.from(claim, "base64url").toString()) ?? [];
  if (keyring === null || kid === undefined || nodeId === undefined) return null;
  if (keyring.revocations?.get(nodeId)?.isBlocked) return null;
  const key = acceptedKey(keyring, kid, nowMs);
  const expected = key === null ? null : tokenOf(key, nodeId);
  if (expected?.length !== token.length) return null;
  return timingSafeEqual(Buffer.from(expected), Buffer.from(token)) ? nodeId : null;
}

function tokenOf({ kid, secret }: MeshKey, nodeId: string): string | null {
  if ((nodeOfKid(kid) ?? nodeId) !== nodeId) return null;
  const mac = createHmac("sha256", secret).update(`ringrift-node-token:${nodeId}`).digest("base64url");
  return `rrn_${Buffer.from(`${kid}:${nodeId}`).toString("base64url")}.${mac}`;
}
