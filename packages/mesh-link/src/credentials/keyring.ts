import { createHmac } from "node:crypto";
import { readFileSync } from "node:fs";
import type { NodeRole } from "@ringrift/protocol";
import { errorText, type Revocations } from "@ringrift/protocol/internal";
import { MeshError } from "../mesh-error.ts";
import { fingerprint } from "./fingerprints.ts";

export interface MeshKey {
  /** `KID` for a cluster key, `KID/NODE` for a node key derived from it, and `*` as NODE for a shared agent key. */
  readonly kid: string;
  readonly secret: Uint8Array;
  /** Milliseconds since 1970 after which it is neither used nor accepted; null: never. */
  readonly notAfterMs: number | null;
}

/** Shared secrets of the cluster: the first valid one signs, all valid ones are accepted. Never empty. */
export interface Keyring {
  readonly keys: readonly MeshKey[];
}

/** A keyring with the revocations that determine the node keys derived from it. */
export interface ServerKeyring extends Keyring {
  readonly revocations?: Revocations | undefined;
}

const minSecretBytes = 32;
const maxKeys = 16;
const accepted =
  "Expected one kid:base64key[:notAfter] per line (kid/node for a node key, kid/* for a shared agent key), with at least 32 random bytes and notAfter in ISO 8601 format.";

/** Reads a keyring file. @throws MeshError `BAD_KEYRING` naming the file and the line. */
export function loadKeyring(path: string): Keyring {
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch (cause) {
    throw new MeshError(`Failed to read keyring ${path}: ${errorText(cause)}.`, {
      code: "BAD_KEYRING",
      nextStep: accepted,
      cause,
    });
  }
  return parseKeyring(text, path);
}

/** @throws MeshError `BAD_KEYRING` naming the line, never its content. `name` is what the messages call the text. */
export function parseKeyring(text: string, name: string): Keyring {
  const keys: MeshKey[] = [];
  for (const [index, raw] of text.split(/\r\n?|\n/).entries()) {
    const line = raw.trim();
    if (line === "" || line.startsWith("#")) continue;
    const key = parseLine(line, `line ${index + 1} of keyring ${name}`);
    if (keys.some((other) => other.kid === key.kid))
      throw bad(`line ${index + 1} of keyring ${name} has duplicate key ID ${key.kid}.`);
    keys.push(key);
  }
  if (keys.length === 0) throw bad(`keyring ${name} contains no keys.`);
  if (keys.length > maxKeys) throw bad(`keyring ${name} contains more than ${maxKeys} keys.`);
  return { keys };
}

function parseLine(line: string, where: string): MeshKey {
  const match = /^([^:]*):([^:]*)(?::(.*))?$/.exec(line);
  if (match === null) throw bad(`${where} is not in kid:base64key[:notAfter] format.`);
  const [, kid = "", encoded = "", until] = match;
  if (!/^[A-Za-z0-9][A-Za-z0-9._-]{0,39}(?:\/(?:\*|[A-Za-z0-9][A-Za-z0-9._-]{0,99}))?$/.test(kid))
    throw bad(
      `${where} has an invalid key ID: expected up to 40 letters, digits, dots, hyphens and underscores.`,
    );
  if (!/^[A-Za-z0-9+/]+={0,2}$/.test(encoded)) throw bad(`${where} has a key that is not valid base64.`);
  const secret = Buffer.from(encoded, "base64");
  if (secret.length < minSecretBytes)
    throw bad(`${where} has a ${secret.length}-byte key; at least ${minSecretBytes} bytes are required.`);
  const notAfterMs = until === undefined ? null : Date.parse(until);
  if (notAfterMs !== null && Number.isNaN(notAfterMs)) throw bad(`${where} has an invalid notAfter date.`);
  return { kid, secret, notAfterMs };
}

function bad(problem: string): MeshError {
  return new MeshError(`${problem[0]?.toUpperCase() ?? ""}${problem.slice(1)}`, {
    code: "BAD_KEYRING",
    nextStep: `${accepted} Generate a key with: echo "k1:$(openssl rand -base64 32)".`,
  });
}

/** The key to sign with at a wall-clock instant; null when every key has expired. */
export function signingKey(keyring: Keyring, nowMs: number): MeshKey | null {
  return keyring.keys.find((key) => isValid(key, nowMs)) ?? null;
}

/** The key that is valid for longest; null of no key at all. */
export function lastKey({ keys }: Keyring): MeshKey | null {
  const end = ({ notAfterMs }: MeshKey): number => notAfterMs ?? Number.POSITIVE_INFINITY;
  return keys.toSorted((a, b) => end(b) - end(a))[0] ?? null;
}

/** The named key while it is valid. The key of one agent is derived from the cluster's key where that is known. */
export function acceptedKey(keyring: ServerKeyring, kid: string | null, nowMs: number): MeshKey | null {
  const held = keyring.keys.find((key) => key.kid === kid && isValid(key, nowMs));
  const nodeId = nodeOfKid(kid);
  if (held !== undefined || kid === null || nodeId === null) return held ?? null;
  const source = acceptedKey(keyring, kid.slice(0, -nodeId.length - 1), nowMs);
  return source === null ? null : currentNodeKey(keyring, source, nodeId);
}

/** Each revocation changes the secret but not the key ID, so agents need not know about generations. */
export function currentNodeKey({ revocations }: ServerKeyring, source: MeshKey, nodeId: string): MeshKey {
  const key = agentKey(source, nodeId);
  const revocation = revocations?.get(nodeId);
  // Later cluster keys are unaffected, so that a revocation can be dropped after a rotation.
  if (!revocation?.sources.includes(fingerprint(source.secret))) return key;
  const hmac = createHmac("sha256", source.secret).update(`ringrift-generation:${revocation.at}:${nodeId}`);
  return { ...key, secret: hmac.digest() };
}

export function keyType(kid: string): "cluster" | "shared" | "node" {
  if (!kid.includes("/")) return "cluster";
  return kid.endsWith("/*") ? "shared" : "node";
}

/** The one node that may use this key; null for a cluster key or a shared agent key. */
export function nodeOfKid(kid: string | null): string | null {
  // Everything after the first slash, so that a node key is never the source of another key.
  return kid !== null && keyType(kid) === "node" ? kid.slice(kid.indexOf("/") + 1) : null;
}

/** The keys that a peer can prove its own identity with. A server only accepts shared agent keys. */
export function ownKeys(keyring: Keyring, role: NodeRole): Keyring {
  return role === "agent" ? keyring : { keys: keyring.keys.filter(({ kid }) => keyType(kid) === "cluster") };
}

/**
 * The key of one agent. It proves the agent to the servers and the servers to the agent, and nothing else. HMAC-SHA-256
 * over `ringrift-agent:NODE` with the key that it comes from.
 */
export function agentKey(key: MeshKey, nodeId: string): MeshKey {
  const secret = createHmac("sha256", key.secret).update(`ringrift-agent:${nodeId}`).digest();
  return { kid: `${key.kid}/${nodeId}`, secret, notAfterMs: key.notAfterMs };
}

function isValid(key: MeshKey, nowMs: number): boolean {
  return key.notAfterMs === null || nowMs <= key.notAfterMs;
}
