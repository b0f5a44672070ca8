import type { HttpBindings } from "@hono/node-server";
import { Hono } from "hono";
import { expect, it } from "vitest";
import { guard } from "./authorize.ts";
import { singleTokenPolicy } from "./policy.ts";
import { addSignIn } from "./sign-in.ts";

const origin = "http://10.0.0.1:8790";

/** A server with a token, and a browser's way to ask it. */
function server(
  token: string | null,
): (path: string, method: string, more?: RequestInit) => Promise<Response> {
  const app = new Hono<{ Bindings: HttpBindings }>();
  addSignIn(app, singleTokenPolicy(token), { title: "Sign in", text: "", commands: [] });
  app.post("/change", guard(singleTokenPolicy(token), { role: "admin" }), (context) => context.text("done"));
  return async (path, method, more = {}) =>
    await app.request(`${origin}${path}`, {
      ...more,
      method,
      headers: { host: "10.0.0.1:8790", origin, "sec-fetch-site": "same-origin", ...more.headers },
    });
}

const signIn = (token: string): RequestInit => ({ body: JSON.stringify({ token }) });

it("gives a page a cookie that no script reads and no other site sends, and takes it for changes", async () => {
  const ask = server("secret");
  expect((await ask("/change", "POST")).status).toBe(401);
  const answer = await ask("/v1/session", "POST", signIn(" secret\n"));
  expect(answer.status).toBe(204);
  const given = answer.headers.get("set-cookie") ?? "";
  expect(given).toMatch(
    /^ringrift-session-8790=\d+\.[0-9a-f]{64}\.\w+\.api-token; Max-Age=2592000; Path=\/; HttpOnly; SameSite=Strict$/,
  );
  const [cookie = ""] = given.split(";");
  expect((await ask("/change", "POST", { headers: { cookie } })).status).toBe(200);
  expect((await ask("/change", "POST", { headers: { cookie: `${cookie}0` } })).status).toBe(401);
});

it("gives no cookie for a wrong token, nor to a page of another address", async () => {
  const ask = server("secret");
  const wrong = await ask("/v1/session", "POST", signIn("other"));
  expect([wrong.status, wrong.headers.get("set-cookie")]).toEqual([403, null]);
  const foreign = { ...signIn("secret"), headers: { "sec-fetch-site": "cross-site" } };
  expect((await ask("/v1/session", "POST", foreign)).status).toBe(403);
});

it("takes the cookie back", async () => {
  const answer = await server("secret")("/v1/session", "DELETE");
  expect(answer.headers.get("set-cookie")).toMatch(/^ringrift-session-8790=; Max-Age=0;/);
});

it("says so where the server has no token", async () => {
  const answer = await server(null)("/v1/session", "POST", signIn("any"));
  expect(await answer.json()).toMatchObject({ status: 404, code: "TOKEN_NOT_CONFIGURED" });
});

it("says before anybody types whether the caller may change things, and until when", async () => {
  const ask = server("secret");
  const session = async (headers = {}): Promise<unknown> =>
    (await ask("/v1/session", "GET", { headers })).json();
  expect(await session()).toMatchObject({ mayChange: false, until: null, hasToken: true });
  expect(await session({ authorization: "Bearer other" })).toMatchObject({ mayChange: false });
  expect(await session({ authorization: "Bearer secret" })).toMatchObject({ mayChange: true, until: null });
  const [cookie = ""] =
    (await ask("/v1/session", "POST", signIn("secret"))).headers.get("set-cookie")?.split(";") ?? [];
  expect(await session({ cookie })).toMatchObject({
    mayChange: true,
    until: Number(/=(\d+)/.exec(cookie)?.[1]),
  });
  expect(await session({ cookie: `${cookie}0` })).toMatchObject({ mayChange: false, until: null });
});
