import { expect, it } from "vitest";
import { createApp } from "../api/routes.test.kit.ts";
import { addDashboardRoute } from "./dashboard-route.ts";

const app = createApp();
addDashboardRoute(app, {
  servers: () => [{ url: "wss://coord-1:8790/mesh" }, { url: "ws://127.0.0.1:8890/mesh" }],
});
app.get("/v1/nodes", (context) => context.json([]));

it("may connect only to the servers in the server list", async () => {
  const { headers } = await app.request("/");
  expect(headers.get("content-security-policy")).toContain(
    "connect-src 'self' https://coord-1:8790 http://127.0.0.1:8890;",
  );
});

it("allows a server with an IPv6 address by its port, because browsers ignore the address in a policy", async () => {
  const ipv6 = createApp();
  addDashboardRoute(ipv6, { servers: () => [{ url: "ws://[fd00::2]:8790/mesh" }] });
  const page = await ipv6.request("/");
  expect(page.headers.get("content-security-policy")).toContain("connect-src 'self' http://*:8790;");
  expect(await page.text()).toContain('data-servers="http://[fd00::2]:8790"');
});

it("follows a change of the list", async () => {
  const changing = createApp();
  let url = "ws://10.0.0.1:8790/mesh";
  addDashboardRoute(changing, { servers: () => [{ url }] });
  const etag = (await changing.request("/")).headers.get("etag") ?? "";
  url = "ws://10.0.0.2:8790/mesh";
  const page = await changing.request("/", { headers: { "if-none-match": etag } });
  expect(page.headers.get("content-security-policy")).toContain("connect-src 'self' http://10.0.0.2:8790;");
  expect(await page.text()).toContain('data-servers="http://10.0.0.2:8790"');
  const mayRead = async (origin: string): Promise<boolean> =>
    (await changing.request("/v1/x", { headers: { origin } })).headers.has("access-control-allow-origin");
  expect([await mayRead("http://10.0.0.1:8790"), await mayRead("http://10.0.0.2:8790")]).toEqual([
    false,
    true,
  ]);
});

it("is not resent while it is unchanged", async () => {
  const first = await app.request("/", { headers: { "accept-encoding": "gzip, br" } });
  expect(first.headers.get("content-encoding")).toBe("gzip");
  const again = await app.request("/", { headers: { "if-none-match": first.headers.get("etag") ?? "" } });
  expect(again.status).toBe(304);
});

it.each([
  ["https://coord-1:8790", true],
  ["http://127.0.0.1:8890", true],
  ["http://localhost:8890", true],
  ["http://coord-1:8790", false],
  ["https://evil.example", false],
])("allows cross-origin reads from %s: %s", async (origin, mayRead) => {
  const { headers } = await app.request("/v1/nodes", { headers: { origin } });
  expect(headers.get("access-control-allow-origin")).toBe(mayRead ? origin : null);
  // Another server's dashboard does not send this server's cookie.
  expect(headers.get("access-control-allow-credentials")).toBeNull();
});
