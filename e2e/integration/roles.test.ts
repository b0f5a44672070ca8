import { expectedRole } from "@ringrift/endpoints/test-kit";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ApiClient, SecretFiles } from "../harness/cluster/api-client.ts";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { waitFor } from "../harness/cluster/program.ts";
import { runCli } from "../harness/fleet/departures.ts";

const ranks = ["public", "viewer", "operator", "admin"];

const secrets = new SecretFiles();
const apiToken = secrets.write("api.token");
const viewerToken = secrets.write("viewer.token");
let cluster: Cluster;
let server: Member;
let admin: ApiClient;
let anonymous: ApiClient;

beforeAll(async () => {
  const tokens = { RINGRIFT_API_TOKEN_FILE: apiToken.file, RINGRIFT_VIEWER_TOKEN_FILE: viewerToken.file };
  cluster = await startCluster({
    servers: 1,
    agents: 2,
    ownEnv: (id) => ({ RINGRIFT_TOKEN_TO_READ: "true", ...(id === "agent-2" ? {} : tokens) }),
  });
  [server] = cluster.servers as [Member];
  admin = new ApiClient(server.url, apiToken.value);
  anonymous = new ApiClient(server.url);
  for (const url of [`${server.url}/v1/alerts`, ...cluster.agents.map((agent) => `${agent.url}/readyz`)])
    await waitFor(url, async () => (await admin.at(url).status("GET")) === 200 || null);
});
afterAll(async () => {
  await cluster?.stop();
  secrets.remove();
});

interface Route {
  readonly request: string;
  readonly role: string;
  readonly isAgentOnly: boolean;
}

async function routes(): Promise<Route[]> {
  const { paths } = (await (await anonymous.call("GET /openapi.json")).json()) as {
    paths: Record<string, Record<string, { "x-role": string; servers?: unknown }>>;
  };
  return Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([name, operation]) => {
      const role = expectedRole(name.toUpperCase(), path);
      expect(operation["x-role"], `${name} ${path}`).toBe(role);
      return {
        request: `${name.toUpperCase()} ${path.replace(/\{\w+\}/g, "none")}`,
        role,
        isAgentOnly: "servers" in operation,
      };
    }),
  );
}

/** The body is invalid, so an authorized change has no effect. */
async function expectAccess(client: ApiClient, has: string, { request, role }: Route): Promise<void> {
  const status = await client.status(request, request.startsWith("POST") ? [] : undefined);
  const isAllowed = ranks.indexOf(has) >= ranks.indexOf(role);
  expect([401, 403].includes(status), `${request} as ${has}: ${status}`).toBe(!isAllowed);
}

it("records changes under the verified name, and refusals, without secrets", async () => {
  const cli = (file: string, ...args: string[]) => runCli(server, ...args, "--token-file", file);
  const created = await cli(apiToken.file, "token", "create", "on-call", "--role", "operator", "--json");
  const own = secrets.write("on-call.token", JSON.parse(created.output).token);
  const silence = await cli(own.file, "silence", "agent-1", "--for", "1h", "--by", "impostor", "--json");
  expect(JSON.parse(silence.output).silences).toMatchObject([{ by: "on-call" }]);
  expect(await cli(own.file, "token", "list")).toMatchObject({
    code: 77,
    output: expect.stringContaining("requires the admin role"),
  });
  await admin.call("POST /v1/receivers", {
    type: "webhook",
    name: "hook",
    target: `${server.url}/webhook-secret`,
  });
  await admin.call("DELETE /v1/receivers/hook");
  await admin.call("POST /v1/nodes/forget", { nodes: ["*"], dryRun: true });
  await admin.call(
    "POST /v1/nodes/agent-1/retire",
    { reason: `pasted ${own.value}` },
    { "x-forwarded-for": "192.0.2.1" },
  );
  await anonymous.call("POST /v1/session", { token: `${own.value}x` });

  const { entries } = await admin.audit();
  expect(
    entries
      .toReversed()
      .map(({ actor, address, outcome, summary }) => `${actor?.name} ${address} ${outcome} ${summary}`),
  ).toEqual([
    "api-token 127.0.0.1 succeeded Create operator token on-call",
    expect.stringMatching(/^on-call 127.0.0.1 succeeded Create silence \w+ \(.*agent-1/),
    "on-call 127.0.0.1 denied Requires the admin role: GET /v1/tokens",
    "api-token 127.0.0.1 succeeded Save receiver hook (webhook)",
    "api-token 127.0.0.1 succeeded Remove receiver hook",
    "api-token 127.0.0.1 succeeded Retire node agent-1: pasted rrt_***",
    "undefined 127.0.0.1 denied Sign in (Invalid token)",
  ]);
  for (const secret of [own.value, apiToken.value, "webhook-secret"])
    expect(JSON.stringify(entries) + server.program.output()).not.toContain(secret);
  const { output } = await cli(own.file, "audit", "--user", "on-call", "--limit", "1");
  expect(output).toMatch(/on-call +127.0.0.1 +\[denied\].*\nShowing the latest 1 of 2/);
});

it("enforces the role of every server route, for tokens and sessions", async () => {
  const clients: [string, ApiClient][] = [
    ["public", anonymous],
    ["public", new ApiClient(server.url, "wrong")],
    ["viewer", new ApiClient(server.url, viewerToken.value)],
    ["admin", admin],
  ];
  for (const role of ranks.slice(1)) {
    const token = await admin.createToken(role, role);
    clients.push([role, new ApiClient(server.url, token)], [role, await anonymous.signIn(token)]);
  }
  const signsOut = ({ request }: Route): number => Number(request === "DELETE /v1/session");
  const all = (await routes())
    .filter(({ isAgentOnly }) => !isAgentOnly)
    .sort((a, b) => signsOut(a) - signsOut(b));
  expect(all.length).toBeGreaterThan(60);
  for (const route of all)
    await Promise.all(clients.map(([has, client]) => expectAccess(client, has, route)));
});

it("enforces the role of every agent route for remote clients", async () => {
  const [{ url }] = cluster.agents as [Member];
  const all = (await routes()).filter(
    ({ request, isAgentOnly }) =>
      isAgentOnly || /status|metrics|gate|GET .*\/jobs(?!.*requeue)/.test(request),
  );
  for (const [has, token] of Object.entries({
    public: "wrong",
    viewer: viewerToken.value,
    admin: apiToken.value,
  }))
    for (const route of all)
      await expectAccess(new ApiClient(url, { authorization: `Bearer ${token}`, via: "proxy" }), has, route);
});

it("shows no names or addresses on public routes", async () => {
  const remote = new ApiClient(server.url, { via: "proxy" });
  for (const path of ["/", "/health", "/readyz", "/v1/session"])
    expect(await (await remote.call(`GET ${path}`)).text(), path).not.toMatch(
      new RegExp(`server-1|agent-1|${server.url}`),
    );
});

it("keeps the gate and reports open on a node, which needs no token", async () => {
  const [withToken, without] = cluster.agents.map(({ url }) => new ApiClient(url)) as [ApiClient, ApiClient];
  expect([200, 409]).toContain(await withToken.status("GET /v1/pipeline/gate"));
  expect(await withToken.status("POST /v1/pipeline/training", { success: true })).toBe(200);
  expect([await withToken.status("GET /status"), await without.status("GET /status")]).toEqual([401, 200]);
  expect(await new ApiClient(without.url, { via: "proxy" }).status("GET /status")).toBe(403);
  expect(await without.status("POST /v1/drill", { drill: "xid79" })).toBe(200);
  await expect
    .poll(async () => (await admin.audit("category=node")).entries)
    .toMatchObject([{ host: "agent-2", actor: { via: "local" } }]);
});

it("ends sessions and streams on sign-out, revocation and token rotation", async () => {
  const [kept, revoked] = [
    await admin.createToken("kept", "viewer"),
    await admin.createToken("revoked", "viewer"),
  ];
  const [signedOut, other] = [await anonymous.signIn(kept), await anonymous.signIn(kept)];
  const clients = [
    signedOut,
    await anonymous.signIn(revoked),
    new ApiClient(server.url, revoked),
    other,
    admin,
  ];
  const streams = await Promise.all(
    clients.map((client, index) => client.stream(index % 2 === 0 ? "/v1/live" : "/v1/events")),
  );
  await signedOut.call("DELETE /v1/session");
  await admin.call("DELETE /v1/tokens/revoked");
  expect(await Promise.all(clients.map((client) => client.status("GET /status")))).toEqual([
    401, 401, 403, 200, 200,
  ]);
  await expect.poll(() => streams.map(({ isOpen }) => isOpen)).toEqual([false, false, false, true, true]);

  const rotated = secrets.write("api.token").value;
  await expect.poll(() => streams.some(({ isOpen }) => isOpen)).toBe(false);
  const statuses = [apiToken.value, rotated, kept].map((token) =>
    new ApiClient(server.url, token).status("GET /status"),
  );
  expect(await Promise.all(statuses)).toEqual([403, 200, 200]);
});
