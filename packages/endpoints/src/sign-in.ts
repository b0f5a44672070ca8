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
  text: "It is in the file that `RINGRIFT_API_TOKEN_FILE` of the server names.",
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
        detail: "This server has no API token to sign in with. Set RINGRIFT_API_TOKEN_FILE on it.",
      }),
    );
  const addRoute = routeAdder(app, "status", { TOKEN_WRONG: { status: 403, title: "Wrong token" } });
  addRoute("GET /v1/session", {
    does: "Says whether the caller may change things, and else what it needs.",
    answers: { 200: sessionSchema },
    handle: async (_, context) => ({
      mayChange: await mayChange(token, context),
      until: token === null ? null : signedInUntil(token, context),
      hasToken: token !== null,
      help,
    }),
  });
  addRoute("POST /v1/session", {
    does: "Signs a page in: it gets a cookie that stands for the API token.",
    body: signInBody,
    answers: {
      204: { meaning: "Signed in for 30 days." },
      403: "The token is wrong, or a page of another address asks.",
      404: "The server has no API token.",
    },
    handle: ({ body }, context) => {
      if (token === null || !isSameToken(body.token.trim(), token))
        throw new RingRiftError("This is not the API token of the server.", {
          code: "TOKEN_WRONG",
          nextStep: "Copy the whole content of its token file.",
        });
      const options = { ...cookieOptions(context.req), maxAge: sessionSeconds };
      const session = createSession(token, Date.now() / 1000);
      setCookie(context, sessionCookie(context.req.header("host") ?? ""), session, options);
      return context.body(null, 204);
    },
  });
  addRoute("DELETE /v1/session", {
    does: "Signs a page out.",
    answers: { 204: { meaning: "The cookie is gone." }, 403: "A page of another address asks." },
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
