import { createHmac, hash, randomBytes, timingSafeEqual } from "node:crypto";

/** An operator signs in about once a month. */
export const sessionSeconds: number = 30 * 86_400;

export interface SessionClaim {
  /** Safe to publish: the cookie cannot be derived from it. */
  readonly id: string;
  readonly issuedAt: number;
}

interface SessionToken {
  readonly name: string;
  readonly hash: string;
}

/** Used without an API token. Sessions then end when the process restarts. */
const processKey = randomBytes(32);

/**
 * The cookie `END.SIGNATURE.NONCE.NAME`, valid on every server with the same API token. The signature covers the hash of the
 * token that signed in, so revoking that token ends the session, even if its name is reused.
 */
export function createSession(token: SessionToken, apiToken: string | null, wallSeconds: number): string {
  const end = Math.floor(wallSeconds + sessionSeconds);
  const nonce = randomBytes(12).toString("hex");
  return `${end}.${sign(apiToken, `${end} ${nonce} ${token.hash}`)}.${nonce}.${token.name}`;
}

/** Null unless the cookie is valid, unexpired and belongs to one of these tokens. */
export function verifySession<Token extends SessionToken>(
  cookie: string,
  tokens: readonly Token[],
  apiToken: string | null,
  wallSeconds: number,
): { readonly token: Token; readonly session: SessionClaim } | null {
  const [, end = "", signature, nonce, name] =
    /^(\d+)\.([0-9a-f]{64})\.([0-9a-f]{24})\.(.+)$/.exec(cookie) ?? [];
  const token = tokens.find((each) => each.name === name);
  if (signature === undefined || token === undefined || Number(end) <= wallSeconds) return null;
  const expected = sign(apiToken, `${end} ${nonce} ${token.hash}`);
  if (!timingSafeEqual(Buffer.from(expected), Buffer.from(signature))) return null;
  const id = hash("sha256", signature).slice(0, 16);
  return { token, session: { id, issuedAt: Number(end) - sessionSeconds } };
}

function sign(apiToken: string | null, claims: string): string {
  // Anyone could sign with an empty token.
  return createHmac("sha256", apiToken || processKey)
    .update(`ringrift session until ${claims}`)
    .digest("hex");
}

/** Cookies are shared by all ports of a host, and each may be another cluster's server. */
export function sessionCookie(host: string): string {
  const [, port = ""] = /:(\d+)$/.exec(host) ?? [];
  return `ringrift-session${port === "" ? "" : `-${port}`}`;
}
