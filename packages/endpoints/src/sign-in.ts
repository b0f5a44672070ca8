import { type NextStep, RingRiftError, sessionSchema } from "@ringrift/protocol";
import type { HonoRequest } from "hono";
import { deleteCookie, setCookie } from "hono/cookie";
import type { CookieOptions } from "hono/utils/cookie";
import { z } from "zod";
import { isSameToken, mayChange, refuseForeignPage, signedInUntil } from "./authorize.ts";
import type { EndpointsApp } from "./endpoints-app.ts";
import { problem } from "./problem.ts";
import { routeAdder } from "./route.ts";
import { createSession, sessionCookie, sessionSeconds } from "./session.ts";

export const signInBody = z.strictObject({ token: z.string().min(1).max(10_000) }).meta({ id: "SignIn" });

const shortHelp: NextStep = {
  title: "Sign in with the API token",
  text: "The token is in the file specified by `RINGRIFT_API_TOKEN_FILE` on the server.",
  commands: [],
};

/**
 * Adds the routes by which a page signs in: it gets a cookie that no script can read.
 *
 * @param help How people get the token.
 */
export function addSignIn(app: EndpointsApp, token: string | null, help: NextStep = shortHelp): void {
  app.on(
    ["POST", "DELETE"],
    "/v1/session",
    async (context, next) => refuseForeignPage(context) ?? (await next()),
  );
  if (token === null)
    app.post("/v1/session", (context) =>
      problem(context, {
        status: 404,
        title: "No API token",
        code: "TOKEN_NOT_CONFIGURED",
        detail:
          "Sign-in is unavailable because no API token is configured. Set RINGRIFT_API_TOKEN_FILE on the server.",
      }),
    );
  const addRoute = routeAdder(app, "status", { TOKEN_WRONG: { status: 403, title: "Invalid token" } });
  addRoute("GET /v1/session", {
    does: "Returns whether the caller can make changes, and how to authenticate otherwise.",
    answers: { 200: sessionSchema },
    handle: async (_, context) => ({
      mayChange: await mayChange(token, context),
      until: token === null ? null : signedInUntil(token, context),
      hasToken: token !== null,
      help,
    }),
  });
  addRoute("POST /v1/session", {
    does: "Exchanges the API token for a session cookie.",
    body: signInBody,
    answers: {
      204: { meaning: "Signed in for 30 days." },
      403: "Invalid token, or a cross-origin request.",
      404: "No API token is configured.",
    },
    handle: ({ body }, context) => {
      if (token === null || !isSameToken(body.token.trim(), token))
        throw new RingRiftError("Invalid API token.", {
          code: "TOKEN_WRONG",
          nextStep: "Copy the entire contents of the server's token file.",
        });
      const options = { ...cookieOptions(context.req), maxAge: sessionSeconds };
      const session = createSession(token, Date.now() / 1000);
      setCookie(context, sessionCookie(context.req.header("host") ?? ""), session, options);
      return context.body(null, 204);
    },
  });
  addRoute("DELETE /v1/session", {
    does: "Signs out of the dashboard.",
    answers: { 204: { meaning: "The session cookie was cleared." }, 403: "Cross-origin request." },
    handle: (_, context) => {
      deleteCookie(context, sessionCookie(context.req.header("host") ?? ""), cookieOptions(context.req));
      return context.body(null, 204);
    },
  });
}

function cookieOptions(request: HonoRequest): CookieOptions {
  const secure = request.url.startsWith("https:") || request.header("x-forwarded-proto") === "https";
  return { httpOnly: true, sameSite: "Strict", path: "/", secure };
}
