import { timingSafeEqual } from "node:crypto";
import { TLSSocket } from "node:tls";
import { type Actor, isLoopbackAddress } from "@ringrift/protocol/internal";
import { parse as parseCookies } from "hono/utils/cookie";
import { callingUser } from "../calling-user.ts";
import type { RequestSource } from "../endpoints-app.ts";
import { type AccessPolicy, hashToken, type TokenCredential } from "./policy.ts";
import { type SessionClaim, sessionCookie, verifySession } from "./session.ts";
import { isFromProxy, proxySecretHeader, proxyUser } from "./trusted-proxy.ts";

/** What proxies add to the calls that they pass on. */
const proxyHeaders = ["forwarded", "x-forwarded-for", "x-real-ip", "via", proxySecretHeader];

/** The caller's identity. An unknown bearer token does not hide other credentials, because a proxy may add its own. */
export async function authenticate(policy: AccessPolicy, context: RequestSource): Promise<Actor | null> {
  const bearer = bearerOf(context);
  const holder =
    (bearer === undefined ? null : holderOf(bearer, policy, context)) ?? sessionOf(policy, context)?.token;
  if (holder !== undefined) return actorOf(holder);
  const proxy = policy.proxy?.() ?? null;
  if (proxy !== null && isFromProxy(proxy, context)) return proxyUser(proxy, context);
  return policy.apiToken() === null && isFromHere(context) ? await localAdmin(context) : null;
}

/** Drops the hash. */
export function actorOf({ name, via, role }: Actor): Actor {
  return { name, via, role };
}

export function bearerOf({ req }: RequestSource): string | undefined {
  return /^Bearer (.+)$/i.exec(req.header("authorization") ?? "")?.[1];
}

/** Also finds an expired token. */
export function findToken(secret: string, policy: AccessPolicy): TokenCredential | undefined {
  const given = Buffer.from(hashToken(secret));
  return policy.tokens().find(({ hash }) => timingSafeEqual(given, Buffer.from(hash)));
}

export function isExpired({ expiresAt }: TokenCredential): boolean {
  return expiresAt !== null && expiresAt <= Date.now() / 1000;
}

export function sessionOf(
  policy: AccessPolicy,
  context: RequestSource,
): { readonly token: TokenCredential; readonly session: SessionClaim } | null {
  const name = sessionCookie(context.req.header("host") ?? "");
  const cookie = parseCookies(context.req.header("cookie") ?? "", name)[name] ?? "";
  const found = verifySession(cookie, policy.tokens(), policy.apiToken(), Date.now() / 1000);
  return found === null || isExpired(found.token) || policy.isSignedOut?.(found.session) ? null : found;
}

/** Whether a program on this host makes the call, and no proxy passes it on. */
export function isFromHere(
  { req, env }: RequestSource,
  over: "loopback" | "any address" = "loopback",
): boolean {
  const isForwarded = proxyHeaders.some((name) => req.header(name) !== undefined);
  // Hono's `app.request` has no socket.
  const { remoteAddress, localAddress = null } = env?.incoming?.socket ?? {};
  return (
    !isForwarded &&
    (isLoopbackAddress(remoteAddress) || (over !== "loopback" && remoteAddress === localAddress))
  );
}

function holderOf(secret: string, policy: AccessPolicy, { env }: RequestSource): Actor | null {
  const token = findToken(secret, policy);
  if (token !== undefined) return isExpired(token) ? null : token;
  const node = policy.nodeOf?.(secret) ?? null;
  const isNode = node !== null && env.incoming.socket instanceof TLSSocket;
  return isNode ? { name: node, via: "node_key", role: "viewer" } : null;
}

/** Other users share a GPU host, so only root and the service user qualify. */
async function localAdmin({ env }: RequestSource): Promise<Actor | null> {
  const user = await callingUser(env.incoming.socket);
  if (user === null || (user !== 0 && user !== process.geteuid?.())) return null;
  return { name: user === 0 ? "root" : `uid ${user}`, via: "local", role: "admin" };
}
