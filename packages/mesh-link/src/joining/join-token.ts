import { createHmac, randomBytes } from "node:crypto";
import { type Keyring, keyType, type MeshKey } from "../credentials/keyring.ts";
import { MeshError } from "../mesh-error.ts";

const lifeMs = 3_600_000;
const randomLength = 16;
const secretLength = 16;

/** A token is `TICKET.SECRET`. The ticket holds its end and 128 random bits, and may be shown. The secret never leaves the host. */
export interface TokenParts {
  readonly ticket: string;
  readonly secret: Buffer;
}

/**
 * A token with which agents get a key of their own, for an hour. Every server with these keys works out its secret from its ticket, so
 * nobody stores it.
 *
 * @throws MeshError `BAD_KEYRING` without a valid key of the whole cluster
 */
export function joinToken(
  keyring: Keyring,
  nowMs: number,
): { readonly token: string; readonly endsAtMs: number } {
  const [key] = clusterKeys(keyring, nowMs);
  if (key === undefined)
    throw new MeshError("This host has no valid cluster key, so it cannot add nodes to the cluster.", {
      code: "BAD_KEYRING",
    });
  const end = Buffer.alloc(4);
  end.writeUInt32BE(Math.floor((nowMs + lifeMs) / 1000));
  const ticket = Buffer.concat([end, randomBytes(randomLength)]).toString("base64url");
  return { token: `${ticket}.${secretOf(key, ticket).toString("base64url")}`, endsAtMs: endOf(ticket) };
}

/** @throws MeshError `BAD_TOKEN` */
export function tokenParts(token: string): TokenParts {
  const [, ticket, secret] = /^([\w-]{27})\.([\w-]{22})$/.exec(token.trim()) ?? [];
  if (ticket === undefined || secret === undefined)
    throw new MeshError(
      `Invalid join token: got ${token.trim().length} characters, expected 50 with a dot in the middle.`,
      {
        code: "BAD_TOKEN",
        nextStep: "Copy the complete token from the join command that `sudo ringrift up` prints on a server.",
      },
    );
  return { ticket, secret: Buffer.from(secret, "base64url") };
}

export function secretOf(key: MeshKey, ticket: string): Buffer {
  return createHmac("sha256", key.secret)
    .update(`ringrift-join:${ticket}`)
    .digest()
    .subarray(0, secretLength);
}

export function issuedAtOf(ticket: string): number {
  return endOf(ticket) - lifeMs;
}

export function endOf(ticket: string): number {
  return Buffer.from(ticket, "base64url").readUInt32BE() * 1000;
}

/** The valid keys that are neither node keys nor shared agent keys. */
export function clusterKeys({ keys }: Keyring, nowMs: number): readonly MeshKey[] {
  return keys.filter(({ kid, notAfterMs }) => keyType(kid) === "cluster" && nowMs <= (notAfterMs ?? nowMs));
}
