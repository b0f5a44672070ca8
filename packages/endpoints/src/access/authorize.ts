import type { HttpBindings } from "@hono/node-server";
import { type Actor, maskSecrets, type Role, roles } from "@ringrift/protocol/internal";
import type { MiddlewareHandler } from "hono";
import type { EndpointsApp, RequestContext, RequestSource } from "../endpoints-app.ts";
import { type Problem, problem } from "../problem.ts";
import { type Auditor, auditorFor } from "./audit-record.ts";
import { authenticate, bearerOf, isFromHere } from "./authenticate.ts";
import { crossOrigin, insufficientRole, unauthenticated } from "./denials.ts";
import { type AccessPolicy, policies } from "./policy.ts";
import { isFromProxy, proxySecretHeader } from "./trusted-proxy.ts";

type Guard = MiddlewareHandler<{ Bindings: HttpBindings }>;

export interface Requirement {
  /** The lowest role that can make the request. */
  readonly role: Role | "public";
  /** Every user of this host may make the call, without a token. */
  readonly byAnyUser?: boolean | undefined;
  /** Closed to anonymous readers and to nodes, even where other viewer routes are open to them. */
  readonly needsSignIn?: true;
}

interface Verdict {
  readonly actor: Actor | null;
  readonly denial: Problem | null;
}

const streamCheckMs = 1000;
/** A sign-out at the proxy takes effect only when the client reconnects. */
const proxyStreamMs = 300_000;

/** Set by the guard for the handler. */
export const callers: WeakMap<RequestContext, { readonly actor: Actor | null; readonly audit: Auditor }> =
  new WeakMap();

export function hasRole(actor: Actor | null, needed: Role): boolean {
  return actor?.role != null && roles.indexOf(actor.role) >= roles.indexOf(needed);
}

async function authorize(
  policy: AccessPolicy,
  { role, byAnyUser, needsSignIn }: Requirement,
  context: RequestSource,
): Promise<Verdict> {
  if (role === "public") return { actor: null, denial: null };
  const denial = role === "viewer" && !needsSignIn ? null : crossOrigin(context);
  const isOpen = role === "viewer" && !needsSignIn && readsAnonymously(policy, context);
  if (denial !== null || isOpen) return { actor: null, denial };
  const isLocal = byAnyUser === true && isFromHere(context);
  // The handler identifies local users itself, which takes a scan of the host's sockets.
  const actor = isLocal && bearerOf(context) === undefined ? null : await authenticate(policy, context);
  if (isLocal) return { actor, denial: null };
  if (actor === null) return { actor, denial: unauthenticated(policy, context) };
  const isAllowed = hasRole(actor, role) && !(needsSignIn && actor.via === "node_key");
  return { actor, denial: isAllowed ? null : insufficientRole(actor, role) };
}

/** For public routes that show more to callers with read access. */
export function mayRead(app: EndpointsApp, context: RequestContext): Promise<boolean> {
  return hasReadAccess(policies.get(app), context);
}

export async function hasReadAccess(
  policy: AccessPolicy | undefined,
  context: RequestSource,
): Promise<boolean> {
  return policy === undefined || (await authorize(policy, { role: "viewer" }, context)).denial === null;
}

/** Enforces a requirement for a request and for the lifetime of its stream, and audits denials. */
export function guard(policy: AccessPolicy, requirement: Requirement, route: string = ""): Guard {
  return async (context, next) => {
    const audit = auditorFor(policy, context, route);
    const { actor, denial } = await authorize(policy, requirement, context);
    if (denial !== null) return deny(context, denial, actor, audit);
    callers.set(context, { actor, audit });
    await next();
    if (actor !== null && context.res.headers.get("content-type") === "text/event-stream")
      closeWhenDenied(context, actor, () => authorize(policy, requirement, context));
    return undefined;
  };
}

/** The name to show for a change: the verified one, or the declared one if the credential is shared. */
export function operatorName(context: RequestContext, declared: string): string {
  const actor = callers.get(context)?.actor;
  const isPersonal = actor?.via === "token" || actor?.via === "proxy";
  // The replicated state holds names of at most 60 characters.
  return isPersonal ? actor.name.slice(0, 60).toWellFormed() : declared;
}

/** Requests through the SSO proxy always need a role, or unmapped users could read. */
function readsAnonymously(policy: AccessPolicy, context: RequestSource): boolean {
  const proxy = policy.proxy?.() ?? null;
  if (proxy !== null && (context.req.header(proxySecretHeader) !== undefined || isFromProxy(proxy, context)))
    return false;
  if (policy.anonymousReaders !== "local") return policy.anonymousReaders === "anyone";
  return isFromHere(context, "any address");
}

function deny(context: RequestContext, denial: Problem, actor: Actor | null, audit: Auditor): Response {
  const { method, path } = context.req;
  // The dashboard reads without credentials to find out whether it must ask for them.
  if (denial.status !== 401 || method !== "GET")
    audit({
      category: "refusal",
      outcome: "denied",
      actor,
      summary: `${denial.title}: ${method} ${maskSecrets(path.slice(0, 200))}`,
    });
  if (denial.status === 401) context.header("www-authenticate", "Bearer");
  return problem(context, denial);
}

function closeWhenDenied(context: RequestContext, { via }: Actor, check: () => Promise<Verdict>): void {
  const response = context.env?.outgoing;
  if (response === undefined || response.destroyed || via === "local") return;
  const deadline = performance.now() + (via === "proxy" ? proxyStreamMs : Number.POSITIVE_INFINITY);
  const timer = setInterval(async () => {
    if (performance.now() > deadline || (await check()).denial !== null) response.destroy();
  }, streamCheckMs).unref();
  response.once("close", () => clearInterval(timer));
}
