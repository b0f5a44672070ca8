import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { addAxe, findFaults } from "../harness/browser/axe.ts";
import { closePages, openPage, startBrowser } from "../harness/browser/browser.ts";
import { ApiClient, SecretFiles } from "../harness/cluster/api-client.ts";
import { freePort } from "../harness/cluster/ports.ts";
import { killLeftovers, startProgram } from "../harness/cluster/program.ts";
import { Authority } from "../harness/services/certificates.ts";
import { startNginx } from "../harness/services/nginx.ts";

const manual = readFileSync(new URL("../../docs/reference/sso.md", import.meta.url), "utf8");
const [settings = "", locations = "", tls = "", clientCertificate = ""] = [
  ...manual.matchAll(/```(?:yaml|nginx)\n(.*?)```/gs),
].map(([, text]) => text);

const secrets = new SecretFiles();
const proxySecret = secrets.write("proxy.secret");
const apiToken = secrets.write("api.token");
const silence = { kind: "swap_low", durationSeconds: 60, by: "impostor", reason: "<b>bold</b>" };
const forged = { "x-forwarded-user": "admin@example.com", "x-forwarded-groups": "sre" };
const groups: Readonly<Record<string, string>> = {
  admin: "ml",
  operator: "ml, sre",
  viewer: "support",
  guest: "",
};
/** Stands in for the site's authentication service. Its bearer tokens are the usernames. */
const identityProvider = createServer(({ headers }, response) => {
  const user = headers.authorization?.replace("Bearer ", "") ?? "";
  const identity = {
    "x-auth-request-email": `${user}@example.com`,
    "x-auth-request-groups": groups[user] ?? "",
  };
  response.writeHead(user in groups ? 202 : 401, identity).end();
});
let identityPort: number;
let browser: Browser;

beforeAll(async () => {
  identityPort = await freePort();
  identityProvider.listen(identityPort, "127.0.0.1");
  browser = await startBrowser();
});
afterEach(async ({ task }) => {
  await closePages(browser, task.result?.state);
  await killLeftovers();
});
afterAll(async () => {
  await browser?.close();
  identityProvider.close();
  secrets.remove();
});

async function startServer(env: Readonly<Record<string, string>> = {}): Promise<number> {
  const port = await freePort();
  const config = secrets.write(
    "ringrift.yaml",
    settings.replace("/etc/ringrift/proxy.secret", proxySecret.file),
  );
  const args = ["--config", config.file, "--port", `${port}`, "--data-dir", `${secrets.directory}/${port}`];
  const server = startProgram("health-server", args, { RINGRIFT_API_TOKEN_FILE: apiToken.file, ...env });
  await expect.poll(server.output).toContain("health-server is up");
  return port;
}

async function startProxy(serverPort: number, directives: string = locations): Promise<string> {
  const port = await freePort();
  await startNginx(
    port,
    directives
      .replace(":4180/", `:${identityPort}/`)
      .replace(":8790/", `:${serverPort}/`)
      .replace("SECRET", proxySecret.value),
  );
  return `http://127.0.0.1:${port}/ringrift`;
}

/** The statuses of a viewer's, an operator's and an admin's request. */
const access = (client: ApiClient): Promise<number[]> =>
  Promise.all([
    client.status("GET /status"),
    client.status("POST /v1/silences", silence),
    client.status("GET /v1/tokens"),
  ]);

it.each(["true", "false"])(
  "maps only a verified proxy's users to roles (tokenToRead: %s)",
  async (tokenToRead) => {
    const port = await startServer({ RINGRIFT_TOKEN_TO_READ: tokenToRead });
    const url = await startProxy(port);
    await expect.poll(() => access(new ApiClient(url, "admin"))).toEqual([200, 200, 200]);
    expect(await access(new ApiClient(url, "operator"))).toEqual([200, 200, 403]);
    expect(await access(new ApiClient(url, "viewer"))).toEqual([200, 403, 403]);
    for (const token of ["guest", "rrt_invalid"])
      expect(await access(new ApiClient(url, { ...forged, authorization: `Bearer ${token}` }))).toEqual([
        403, 403, 403,
      ]);
    const crossSite = { authorization: "Bearer admin", origin: "https://other.example" };
    expect(await new ApiClient(url, crossSite).status("POST /v1/silences", silence)).toBe(403);

    const direct = (headers: Record<string, string>): ApiClient =>
      new ApiClient(`http://127.0.0.1:${port}`, { ...forged, ...headers });
    expect(await access(direct({}))).toEqual([tokenToRead === "true" ? 401 : 200, 401, 401]);
    expect(await access(direct({ "x-ringrift-proxy-secret": "guess" }))).toEqual([403, 403, 403]);
    const proxy = direct({
      "x-ringrift-proxy-secret": proxySecret.value,
      "x-forwarded-for": "192.0.2.1, 192.0.2.2",
    });
    await proxy.call("POST /v1/silences", silence);
    expect((await proxy.audit("category=change&limit=1")).entries).toMatchObject([
      { actor: { name: "admin@example.com", via: "proxy", role: "admin" }, address: "192.0.2.2" },
    ]);
  },
);

it("reports that the proxy sent no user, in the API and the dashboard", async () => {
  const withoutUser = locations.replace("x_auth_request_email", "x_absent");
  const url = await startProxy(await startServer(), withoutUser);
  const headers = { authorization: "Bearer admin" };
  const detail = async (given: object): Promise<string> =>
    await (await fetch(`${url}/status`, { headers: { ...given } })).text();
  expect(await detail(headers)).toContain("The proxy sent no user: the X-Forwarded-User header");
  expect(await detail({ authorization: "Bearer rrt_invalid" })).toContain("Invalid API token");
  const { page } = await openPage(browser, `${url}/`, { extraHTTPHeaders: headers });
  await page.getByText("The proxy sent no user").waitFor();
});

it("serves the CLI and its streams under a sub-path", async () => {
  const url = await startProxy(await startServer());
  const admin = new ApiClient(url, "admin");
  await expect.poll(() => admin.status("GET /v1/alerts")).toBe(200);
  const cli = (token: string, ...args: string[]) =>
    startProgram(
      "cli",
      [...args, "--server", url, "--token-file", secrets.write(token.slice(0, 8), token).file],
      {},
    );
  const follower = cli(await admin.createToken("follower", "viewer"), "events", "--follow");
  await expect.poll(follower.output).toMatch(/leader/i);
  expect(await cli("operator", "silence", "--kind", "swap_low", "--for", "1h").exited).toBe(0);
  await expect.poll(follower.output).toContain("operator@example.com");
  expect(await cli("admin", "token", "revoke", "follower").exited).toBe(0);
  expect(await follower.exited).toBe(77);
  await expect
    .poll(cli("viewer", "audit").output)
    .toMatch(/admin@example.com \(SSO\) .* Revoke token follower/);
});

it("trusts the proxy's client certificate, but no other from the same CA", async () => {
  const ca = new Authority(secrets.directory);
  for (const name of ["proxy", "node"]) ca.sign(name, `/CN=${name}`);
  const port = await startServer({
    RINGRIFT_MESH_KEY_FILE: secrets.write("mesh.keys", `k1:${"A".repeat(44)}`).file,
    RINGRIFT_MESH_TLS_CA_FILE: ca.file("authority"),
    RINGRIFT_TLS_CA_KEY_FILE: ca.file("authority-key"),
    RINGRIFT_PROXY_CERT_FILE: ca.file("proxy"),
  });
  for (const [name, status] of Object.entries({ proxy: 200, node: 403 })) {
    const directives = [
      tls.replace("/etc/ringrift/tls-ca.pem", ca.file("authority")),
      clientCertificate.replaceAll("/etc/nginx/proxy", `${secrets.directory}/${name}`),
      locations.replace("http://", "https://").replace(/.*SECRET;/, ""),
    ];
    const client = new ApiClient(await startProxy(port, directives.join("")), "admin");
    await expect.poll(() => access(client)).toEqual([status, status, status]);
  }
});

it("shows the dashboard and audit log according to the user's role", async () => {
  const port = await startServer();
  const url = await startProxy(port);
  const admin = new ApiClient(url, "admin");
  await expect.poll(() => admin.status("POST /v1/silences", silence)).toBe(200);
  const open = async (user: string, path: string): Promise<Page> =>
    (
      await openPage(browser, `${url}/#/${path}`, {
        bypassCSP: true,
        extraHTTPHeaders: { authorization: `Bearer ${user}` },
      })
    ).page;

  const viewer = await open("viewer", "audit");
  await viewer.getByRole("row", { name: /admin@example.com.*Create silence.*<b>bold<\/b>/ }).waitFor();
  await viewer.getByText("Signed in as viewer@example.com (viewer)").waitFor();
  await viewer.locator(".live.on").waitFor();
  await addAxe(viewer);
  expect((await findFaults(viewer)).violations).toEqual([]);
  await (await open("operator", "messages")).getByText("This requires the admin role").waitFor();

  const guest = await open("guest", "audit");
  await guest.getByRole("heading", { name: "Sign-in required" }).waitFor();
  await guest.getByText("signed in as guest@example.com, with no role").waitFor();
  await guest.getByLabel("API token").fill(await admin.createToken("visitor", "viewer"));
  await guest.getByRole("button", { name: "Sign in" }).click();
  await guest.getByRole("row", { name: /visitor.*Sign in/ }).waitFor();
  await admin.call("DELETE /v1/tokens/visitor");
  await guest.getByRole("heading", { name: "Sign-in required" }).waitFor();
});
