import { createHmac, timingSafeEqual } from "node:crypto";
import {
  acceptedKey,
  agentKey,
  currentNodeKey,
  type Keyring,
  keyType,
  type MeshKey,
  nodeOfKid,
  type ServerKeyring,
  signingKey,
} from "../credentials/keyring.ts";
import { MeshError } from "../mesh-error.ts";
import { clusterKeys, endOf, issuedAtOf, secretOf, tokenParts } from "./join-token.ts";
import { Sealing } from "./sealing.ts";

/** What a host sends. It proves that it has a token, a key of this node, or both, and shows neither. */
interface JoinCall {
  readonly nodeId: string;
  readonly publicKey: string;
  readonly token?: { readonly ticket: string; readonly proof: string } | undefined;
  readonly key?: { readonly kid: string; readonly proof: string } | undefined;
}

interface SealedAnswer {
  readonly publicKey: string;
  readonly sealed: string;
}

interface Welcome {
  /** The text of the agent's key file. Only a token that has not ended gets it: a stolen key must not outlive its replacement. */
  readonly keys: string | null;
  /** What the server tells the host beside that. */
  readonly facts: unknown;
}

interface JoinServer {
  readonly keyring: ServerKeyring;
  readonly facts: unknown;
  /** The open ones. For the name of a connected node, only who has its key gets one. */
  links(): readonly { readonly peer: string; readonly kid: string | null }[];
}

interface Joining {
  readonly call: JoinCall;
  /** @throws MeshError `JOIN_NOT_PROVEN` where the answer is not that of a server of the cluster */
  open(answer: SealedAnswer): Welcome;
}

/**
 * The side of a host that joins.
 *
 * @param held What it has: a token, the keys of an earlier time, or both.
 * @throws MeshError `BAD_TOKEN`
 */
export function askToJoin(
  nodeId: string,
  held: { readonly token?: string | undefined; readonly keyring?: Keyring | undefined },
  nowMs: number,
): Joining {
  const sealing = new Sealing();
  const asked = { nodeId, publicKey: sealing.publicKey };
  const token = held.token === undefined ? null : tokenParts(held.token);
  const signing = held.keyring === undefined ? null : signingKey(held.keyring, nowMs);
  const key = signing !== null && keyType(signing.kid) === "cluster" ? agentKey(signing, nodeId) : signing;
  return {
    call: {
      ...asked,
      token: token === null ? undefined : { ticket: token.ticket, proof: proofOf(token.secret, asked) },
      key: key === null ? undefined : { kid: key.kid, proof: proofOf(key.secret, asked) },
    },
    open: ({ publicKey, sealed }) => {
      const secret = (token ?? key)?.secret;
      const text = secret === undefined ? null : sealing.open(sealed, secret, publicKey);
      if (text === null)
        throw new MeshError("The response did not come from a server in this cluster.", {
          code: "JOIN_NOT_PROVEN",
          nextStep: "Check the address and any proxies between the two hosts.",
        });
      return JSON.parse(text);
    },
  };
}

/**
 * The side of a server.
 *
 * @throws MeshError `JOIN_REFUSED`, `JOIN_TOKEN_ENDED` or `JOIN_NAME_TAKEN`
 */
export function answerJoin(
  call: JoinCall,
  { keyring, facts, links }: JoinServer,
  nowMs: number,
): SealedAnswer {
  const { nodeId, token } = call;
  const isBlocked = keyring.revocations?.get(nodeId)?.isBlocked === true;
  const ofKey = isBlocked ? undefined : secretOfKey(call, keyring, nowMs);
  const sources = clusterKeys(keyring, nowMs);
  const secret =
    token === undefined
      ? ofKey
      : sources.map((key) => secretOf(key, token.ticket)).find((each) => isProof(token.proof, each, call));
  if (secret === undefined) throw refusal(token === undefined ? "key" : "token");
  const isCurrent = token !== undefined && nowMs <= endOf(token.ticket);
  const getsKeys = isCurrent && !predatesRevocation(token.ticket, keyring);
  if (ofKey === undefined && !getsKeys) throw refusal(isCurrent ? "revoked" : "ended");
  // A link briefly outlives its key. Its node must be able to get a new one.
  const isTaken = (): boolean =>
    links().some(({ peer, kid }) => peer === nodeId && acceptedKey(keyring, kid, nowMs) !== null);
  if (ofKey === undefined && !isBlocked && isTaken()) throw refusal("taken");
  const keys = getsKeys ? sources.map((key) => keyLine(currentNodeKey(keyring, key, nodeId))).join("") : null;
  const sealing = new Sealing();
  const sealed = sealing.seal(JSON.stringify({ keys, facts } satisfies Welcome), secret, call.publicKey);
  return { publicKey: sealing.publicKey, sealed };
}

/** Any node's revocation counts, because that node could use its token under another name. */
function predatesRevocation(ticket: string, { revocations }: ServerKeyring): boolean {
  const issuedAtMs = issuedAtOf(ticket);
  return [...(revocations?.values() ?? [])].some(({ at }) => issuedAtMs <= at * 1000);
}

function secretOfKey(call: JoinCall, keyring: ServerKeyring, nowMs: number): Uint8Array | undefined {
  const { key, nodeId } = call;
  if (key === undefined || nodeOfKid(key.kid) !== nodeId) return undefined;
  const secret = acceptedKey(keyring, key.kid, nowMs)?.secret;
  return secret !== undefined && isProof(key.proof, secret, call) ? secret : undefined;
}

function proofOf(secret: Uint8Array, { nodeId, publicKey }: JoinCall): string {
  return createHmac("sha256", secret)
    .update(JSON.stringify(["ringrift-join", nodeId, publicKey]))
    .digest("base64url");
}

function isProof(given: string, secret: Uint8Array, call: JoinCall): boolean {
  const [one, other] = [Buffer.from(given), Buffer.from(proofOf(secret, call))];
  return one.length === other.length && timingSafeEqual(one, other);
}

function keyLine({ kid, secret, notAfterMs }: MeshKey): string {
  const end = notAfterMs === null ? "" : `:${new Date(notAfterMs).toISOString()}`;
  return `${kid}:${Buffer.from(secret).toString("base64")}${end}\n`;
}

const newToken = "Run `sudo ringrift up` on a server in this cluster to get a new join token.";
const refusals = {
  token: ["JOIN_REFUSED", "The join token is not valid for this cluster.", newToken],
  key: ["JOIN_REFUSED", "This host's key is not valid for this cluster.", newToken],
  ended: ["JOIN_TOKEN_ENDED", "The join token has expired (it is valid for 1 hour).", newToken],
  revoked: [
    "JOIN_TOKEN_ENDED",
    "The join token is no longer valid, because a node was revoked after it was issued.",
    newToken,
  ],
  taken: [
    "JOIN_NAME_TAKEN",
    "Another host with this node ID is already connected.",
    "If it is this host, stop its agent first. Otherwise, choose a unique node ID: add --set nodeId=NAME",
  ],
} as const;

function refusal(why: keyof typeof refusals): MeshError {
  const [code, message, nextStep] = refusals[why];
  return new MeshError(message, { code, nextStep });
}
