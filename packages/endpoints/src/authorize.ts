import { createHash, timingSafeEqual } from "node:crypto";
import type { HttpBindings } from "@hono/node-server";
import { isLoopbackAddress } from "@ringrift/protocol";
import type { Context, MiddlewareHandler } from "hono";
import { getCookie } from "hono/cookie";
import { isFromForeignPage } from "./caller.ts";
import { isOwnUser } from "./calling-user.ts";
import { problem } from "./problem.ts";
import { isValidSession, sessionCookie } from "./session.ts";

type Guard = MiddlewareHandler<{ Bindings: HttpBindings }>;
type Call = Context<{ Bindings: HttpBindings }>;

/** What proxies add to the calls that they pass on. */
const proxyHeaders = ["forwarded", "x-forwarded-for", "x-real-ip", "via"];

/**
 * Guards calls that change something or read a daemon's log. No page of another address may make them, also not with the
 * token. With a token configured, callers need it or a page that is signed in. Without one, only callers on this host may make
 * them, and of these root and the user of this program: others share a GPU host.
 *
 * @param byAnyUser For what every user of this host may do without the token, such as to report on a training run.
 */
export function authorizeChanges(token: string | null, byAnyUser: boolean = false): Guard {
  return async (context, next) => {
    const foreign = refuseForeignPage(context);
    if (foreign !== null) return foreign;
    if (byAnyUser && isFromHere(context)) return next();
    if (token !== null) return refuseWithout(token, context) ?? next();
    const isHere = isFromHere(context);
    if (isHere && (await isOwnUser(context.env.incoming.socket))) return next();
    const detail = isHere
      ? "only root and the service's own user can make changes or read logs. Use sudo, or set"
      : "only local clients can make changes or read logs. Set";
    return problem(context, {
      status: 403,
      title: "Permission denied",
      code: "TOKEN_NOT_CONFIGURED",
      detail: `No API token is configured, so ${detail} RINGRIFT_API_TOKEN_FILE.`,
    });
  };
}

/** Whether the guard of changes lets this caller pass. */
export async function mayChange(token: string | null, context: Call): Promise<boolean> {
  if (token === null) return isFromHere(context) && (await isOwnUser(context.env.incoming.socket));
  const given = bearerOf(context);
  return given === undefined ? signedInUntil(token, context) !== null : isSameToken(given, token);
}

/** When the session of the calling page ends; null where it has none. */
export function signedInUntil(token: string, context: Call): number | null {
  const session = getCookie(context, sessionCookie(context.req.header("host") ?? "")) ?? "";
  return isValidSession(session, token, Date.now() / 1000) ? Number.parseInt(session, 10) : null;
}

function bearerOf({ req }: Call): string | undefined {
  return /^Bearer (.+)$/i.exec(req.header("authorization") ?? "")?.[1];
}

/** Guards what reads, where reading needs the token too. */
export function authorizeReading(token: string, isOpen: (path: string, method: string) => boolean): Guard {
  return async (context, next) =>
    isOpen(context.req.path, context.req.method) ? next() : (refuseWithout(token, context) ?? next());
}

/** Whether a program on this host makes the call, and no proxy passes it on. */
export function isFromHere({ req, env }: Call): boolean {
  const isForwarded = proxyHeaders.some((name) => req.header(name) !== undefined);
  return !isForwarded && isLoopbackAddress(env.incoming.socket.remoteAddress);
}

/** Null for a call of another program, or of a page of this address. */
export function refuseForeignPage(context: Context): Response | null {
  const header = (name: string): string | undefined => context.req.header(name);
  const page = { host: header("host"), origin: header("origin"), secFetchSite: header("sec-fetch-site") };
  if (!isFromForeignPage(page)) return null;
  return problem(context, {
    status: 403,
    title: "Cross-origin request rejected",
    code: "FOREIGN_ORIGIN",
    detail:
      "The request came from a web page with a different origin. Use this server's dashboard, or a client such as ringrift or curl. A reverse proxy must forward the Host header.",
  });
}

/** Null where the call has the token or a session. Callers on loopback need it too: behind a proxy on this host, every caller comes from loopback. */
function refuseWithout(token: string, context: Call): Response | null {
  const given = bearerOf(context);
  if (given === undefined) {
    if (signedInUntil(token, context) !== null) return null;
    context.header("www-authenticate", "Bearer");
    return problem(context, {
      status: 401,
      title: "Authentication required",
      code: "TOKEN_MISSING",
      detail: "Sign in to the dashboard, or send the API token as `Authorization: Bearer …`.",
    });
  }
  if (isSameToken(given, token)) return null;
  return problem(context, {
    status: 403,
    title: "Invalid token",
    code: "TOKEN_WRONG",
    detail: "The bearer token does not match the configured API token.",
  });
}

/** Hashing first gives both sides one length, so the compare takes the same time whatever was sent. */
export function isSameToken(given: string, expected: string): boolean {
  const digest = (text: string): Buffer => createHash("sha256").update(text).digest();
  return timingSafeEqual(digest(given), digest(expected));
}
