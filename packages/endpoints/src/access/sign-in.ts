import { type NextStep, type Session, sessionSchema } from "@ringrift/protocol/internal";
import type { HonoRequest } from "hono";
import { deleteCookie, setCookie } from "hono/cookie";
import type { CookieOptions } from "hono/utils/cookie";
import { z } from "zod";
import type { EndpointsApp, RequestContext } from "../endpoints-app.ts";
import { type Problem, problem } from "../problem.ts";
import { routeAdder } from "../route.ts";
import { actorOf, authenticate, findToken, isExpired, sessionOf } from "./authenticate.ts";
import { callers, hasRole } from "./authorize.ts";
import { crossOrigin, invalidToken, missingProxyUser } from "./denials.ts";
import type { AccessPolicy } from "./policy.ts";
import { createSession, sessionCookie, sessionSeconds } from "./session.ts";

const signInBody = z.strictObject({ token: z.string().min(1).max(10_000) }).meta({ id: "SignIn" });

const unavailable: Problem = {
  status: 404,
  title: "No API token",
  code: "TOKEN_NOT_CONFIGURED",
  detail:
    "Sign-in is unavailable because no API token is configured. Set RINGRIFT_API_TOKEN_FILE on the server.",
};

/**
 * Adds the routes by which a page signs in: it gets a cookie that no script can read.
 *
 * @param help How people get the token.
 */
export function addSignIn(app: EndpointsApp, policy: AccessPolicy, help: NextStep): void {
  app.on(["POST", "DELETE"], "/v1/session", async (context, next) => {
    const denial =
      crossOrigin(context) ?? (context.req.method === "POST" && !hasToken(policy) ? unavailable : null);
    return denial === null ? await next() : problem(context, denial);
  });
  const addRoute = routeAdder(app, "status");
  addRoute("GET /v1/session", {
    does: "Returns the caller's name and role, and how to authenticate.",
    role: "public",
    answers: { 200: sessionSchema },
    handle: async (_, context) => {
      const missing = missingProxyUser(policy, context);
      const text = missing === null ? help.text : `${missing} ${help.text}`;
      return { ...(await describe(policy, context)), help: { ...help, text } };
    },
  });
  addRoute("POST /v1/session", {
    does: "Exchanges a token for a session cookie.",
    role: "public",
    body: signInBody,
    answers: {
      204: { meaning: "Signed in for 30 days, or until the token expires." },
      403: "Invalid token, or a cross-origin request.",
      404: "No API token is configured.",
    },
    handle: ({ body }, context) => signIn(body.token.trim(), policy, context),
  });
  addRoute("DELETE /v1/session", {
    does: "Ends the session on all servers.",
    role: "public",
    answers: { 204: { meaning: "Signed out." }, 403: "Cross-origin request." },
    handle: (_, context) => {
      const found = sessionOf(policy, context);
      if (found !== null)
        callers.get(context)?.audit({
          category: "session",
          outcome: "succeeded",
          actor: actorOf(found.token),
          summary: "Sign out",
          endedSession: found.session.id,
        });
      deleteCookie(context, sessionCookie(context.req.header("host") ?? ""), cookieOptions(context.req));
      return context.body(null, 204);
    },
  });
}

function hasToken(policy: AccessPolicy): boolean {
  return policy.apiToken() !== null || policy.tokens().length > 0;
}

async function describe(policy: AccessPolicy, context: RequestContext): Promise<Omit<Session, "help">> {
  const actor = await authenticate(policy, context);
  const found = sessionOf(policy, context);
  const until =
    found &&
    Math.min(found.session.issuedAt + sessionSeconds, found.token.expiresAt ?? Number.POSITIVE_INFINITY);
  return { mayChange: hasRole(actor, "operator"), until, hasToken: hasToken(policy), actor };
}

function signIn(secret: string, policy: AccessPolicy, context: RequestContext): Response {
  const audit = callers.get(context)?.audit;
  const token = findToken(secret, policy);
  if (token === undefined || isExpired(token)) {
    const denial = invalidToken(secret, policy);
    audit?.({ category: "refusal", outcome: "denied", actor: null, summary: `Sign in (${denial.title})` });
    return problem(context, denial);
  }
  // Signing in with another token must not leave the replaced cookie valid.
  const endedSession = sessionOf(policy, context)?.session.id;
  audit?.({
    category: "session",
    outcome: "succeeded",
    actor: actorOf(token),
    summary: "Sign in",
    endedSession,
  });
  const options = { ...cookieOptions(context.req), maxAge: sessionSeconds };
  const session = createSession(token, policy.apiToken(), Date.now() / 1000);
  setCookie(context, sessionCookie(context.req.header("host") ?? ""), session, options);
  return context.body(null, 204);
}

function cookieOptions(request: HonoRequest): CookieOptions {
  const secure = request.url.startsWith("https:") || request.header("x-forwarded-proto") === "https";
  return { httpOnly: true, sameSite: "Strict", path: "/", secure };
}
