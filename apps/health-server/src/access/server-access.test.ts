import { randomBytes, X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { type HealthServerConfig, loadConfig } from "@ringrift/config";
import * as dashboard from "@ringrift/dashboard";
import type { EndpointsApp } from "@ringrift/endpoints";
import * as endpoints from "@ringrift/endpoints/internal";
import {
  bearer,
  type Caller,
  expectRouteRoles,
  outcomeOf,
  send,
  signIn,
  tlsSocket,
} from "@ringrift/endpoints/test-kit";
import { loadKeyring } from "@ringrift/mesh";
import { askToJoin, joinToken, nodeToken, parseKeyring } from "@ringrift/mesh/internal";
import type { Running } from "@ringrift/program";
import { createClock } from "@ringrift/program/internal";
import {
  auditListSchema,
  createdTokenSchema,
  sessionSchema,
  tokenListSchema,
} from "@ringrift/protocol/internal";
import { SchedulerConnection } from "@ringrift/scheduler/internal";
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { startHealthServer } from "../health-server.ts";
import { type Task, TaskRunner } from "../tasks/task-runner.ts";
import { loadProxy } from "./proxy-files.ts";

const directory = mkdtempSync(join(tmpdir(), "ringrift-access-"));
const secrets = {
  "api-token-file": "",
  "viewer-token-file": "",
  "proxy-secret-file": "",
  "mesh-key-file": "",
};
type SecretFile = keyof typeof secrets;
let config: HealthServerConfig;
let server: Running;
let tokensReload: Task;
let app: EndpointsApp;
/** The tests share one server, so each has its own name for tokens and nodes. */
let name = "";
let sequence = 0;

function rotate(file: SecretFile): string {
  secrets[file] = `k1:${randomBytes(32).toString("base64")}`;
  writeFileSync(join(directory, file), `${secrets[file]}\n`, { mode: 0o600 });
  return join(directory, file);
}

beforeAll(async () => {
  vi.useFakeTimers({ now: 1_800_000_000_000, toFake: ["Date"] });
  vi.spyOn(SchedulerConnection.prototype, "detectSlurm").mockResolvedValue();
  // The real page would have to be bundled first.
  vi.spyOn(dashboard, "readPage").mockImplementation((origins) => ({
    html: origins.join(),
    gzip: new Uint8Array(),
    etag: "",
    contentSecurityPolicy: "",
  }));
  const { listenOnceThere } = endpoints;
  vi.spyOn(endpoints, "listenOnceThere").mockImplementation((options, onProblem) => {
    app = options.app;
    return listenOnceThere(options, onProblem);
  });
  const every = vi.spyOn(TaskRunner.prototype, "every");
  const flags = {
    ...Object.fromEntries(Object.keys(secrets).map((file) => [file, rotate(file as SecretFile)])),
    ...{
      host: "127.0.0.1",
      port: "0",
      "data-dir": directory,
      "node-id": "server-1",
      "token-to-read": "true",
    },
    ...{
      "proxy-viewers": "group:viewers",
      "proxy-operators": "group:operators",
      "proxy-admins": "group:admins",
    },
  };
  config = loadConfig("health-server", { flags, env: {} });
  const log = { info: vi.fn(), warn: vi.fn(), error: vi.fn(), debug: vi.fn() } as never;
  const clock = createClock();
  server = await startHealthServer(config, {
    log,
    version: "1.2.3",
    clock,
    startedAtSeconds: clock.nowSeconds(),
  });
  tokensReload = every.mock.results[every.mock.calls.findIndex(([task]) => task === "tokens_reload")]?.value;
  await vi.waitFor(async () => expect((await send(app, "GET /readyz")).status).toBe(200));
});
beforeEach(() => {
  sequence += 1;
  name = `name-${sequence}-x`;
  vi.setSystemTime((Math.ceil(Date.now() / 1000) + 10) * 1000);
});
afterAll(async () => {
  await server?.stop("asked");
  rmSync(directory, { recursive: true });
});

const admin = (): Caller => bearer(secrets["api-token-file"]);
const asAdmin = async (request: string, body?: object): Promise<unknown> =>
  (await send(app, request, admin(), body)).json();
const createToken = async (fields: object): Promise<string> =>
  createdTokenSchema.parse(await asAdmin("POST /v1/tokens", { name, role: "operator", ...fields })).token;
const roleOf = async (caller: Caller): Promise<string | null> =>
  sessionSchema.parse(await (await send(app, "GET /v1/session", caller)).json()).actor?.role ?? null;
const rolesOf = (...callers: Caller[]): Promise<(string | null)[]> => Promise.all(callers.map(roleOf));
const viaProxy = (group: string): Caller => ({
  headers: {
    "x-ringrift-proxy-secret": secrets["proxy-secret-file"],
    [config.proxyUserHeader]: "ada",
    [config.proxyGroupsHeader]: group,
  },
});
const newJoinToken = () => joinToken(loadKeyring(join(directory, "mesh-key-file")), Date.now());
const asNode = (keys: string): Caller => ({
  ...bearer(nodeToken(parseKeyring(keys, "keys"), name, Date.now()) ?? ""),
  socket: tlsSocket(),
});

it("declares the expected role for every route", () => {
  expectRouteRoles(app, "server");
  const served = app.routes
    .filter(({ method }) => method !== "ALL")
    .map(({ method, path }) => `${method} ${path}`);
  expect(new Set(served)).toEqual(new Set(endpoints.describedRoutes(app).map(({ call }) => call)));
});

it("requires credentials on every route that is not public", async () => {
  for (const { call, facts } of endpoints.describedRoutes(app))
    if (facts.role !== "public") expect(await outcomeOf(app, call), call).toBe("401 TOKEN_MISSING");
  for (const path of ["/", "/readyz", "/v1/session"])
    expect(await (await send(app, `GET ${path}`)).text(), path).not.toMatch(/server-1|127\.0\.0\.1/);
});

describe("a named token", () => {
  it.each(["viewer", "operator", "admin"])("grants the %s role until it is revoked", async (role) => {
    const token = await createToken({ role });
    expect(token).toMatch(/^rrt_[0-9a-f]{64}$/);
    const callers = [bearer(token), await signIn(app, token)];
    expect(await rolesOf(...callers)).toEqual([role, role]);
    expect(await asAdmin("GET /v1/tokens")).toHaveProperty(
      "tokens",
      expect.arrayContaining([{ name, role, createdAt: Date.now() / 1000, expiresAt: null }]),
    );
    const { tokens } = tokenListSchema.parse(await asAdmin(`DELETE /v1/tokens/${name}`));
    expect(tokens.map((each) => each.name)).not.toContain(name);
    expect(await rolesOf(...callers)).toEqual([null, null]);
    expect(await outcomeOf(app, `DELETE /v1/tokens/${name}`, admin())).toBe("404 TOKEN_UNKNOWN");
  });

  it("expires after its lifetime", async () => {
    const caller = bearer(await createToken({ expiresInSeconds: 60 }));
    vi.advanceTimersByTime(59_999);
    expect(await outcomeOf(app, "GET /status", caller)).toBe("ok");
    vi.advanceTimersByTime(1);
    expect(await outcomeOf(app, "GET /status", caller)).toBe("403 TOKEN_EXPIRED");
  });

  it.each([
    [0, "400 BODY_INVALID"],
    [1, "ok"],
    [3650 * 86_400, "ok"],
    [3650 * 86_400 + 1, "400 BODY_INVALID"],
  ])("with a lifetime of %i s gives %s", async (expiresInSeconds, outcome) => {
    expect(await outcomeOf(app, "POST /v1/tokens", admin(), { name, role: "viewer", expiresInSeconds })).toBe(
      outcome,
    );
  });

  it("outlives a sign-out, and is audited without its secret", async () => {
    const token = await createToken({});
    const session = await signIn(app, token);
    await send(app, "GET /v1/tokens", session);
    await send(app, "DELETE /v1/session", session);
    expect(await rolesOf(session, bearer(token))).toEqual([null, "operator"]);
    const { entries } = auditListSchema.parse(await asAdmin(`GET /v1/audit?search=${name}`));
    expect(entries.map(({ route, actor, outcome }) => `${route} ${actor?.via} ${outcome}`).sort()).toEqual([
      "DELETE /v1/session token succeeded",
      "GET /v1/tokens token denied",
      "POST /v1/session token succeeded",
      "POST /v1/tokens token_file succeeded",
    ]);
    expect(JSON.stringify(entries)).not.toContain(token);
  });
});

it("maps SSO groups to their roles", async () => {
  const callers = ["viewers", "operators", "admins", "others"].map(viaProxy);
  expect(await rolesOf(...callers)).toEqual(["viewer", "operator", "admin", null]);
});

it("attributes a silence to the verified user, whatever name the request declares", async () => {
  const silence = { node: "server-1", by: "someone else", durationSeconds: 5 };
  const response = await send(app, "POST /v1/silences", viaProxy("operators"), silence);
  expect(await response.json()).toMatchObject({ silences: [{ by: "ada" }] });
});

it("trusts only the certificates in proxyCertFile, and rejects a file without one", () => {
  const proxyCertFile = join(directory, "proxy.pem");
  const load = (text: string): ReturnType<typeof loadProxy> => {
    writeFileSync(proxyCertFile, text);
    return loadProxy({ ...config, proxySecretFile: null, proxyCertFile });
  };
  const pems = rootCertificates.slice(0, 2);
  expect(load(pems.join("\n"))).toMatchObject({
    secret: null,
    certificates: pems.map((pem) => ({ fingerprint256: new X509Certificate(pem).fingerprint256 })),
  });
  expect(() => load("")).toThrow(expect.objectContaining({ code: "BAD_TLS" }));
});

it.each(["", "short"])("rejects the proxy secret %j", (secret) => {
  const proxySecretFile = join(directory, "weak");
  writeFileSync(proxySecretFile, secret);
  expect(() => loadProxy({ ...config, proxySecretFile })).toThrow(
    expect.objectContaining({ code: "PROXY_INVALID" }),
  );
});

it.each<[SecretFile, string, () => Caller]>([
  ["api-token-file", "admin", admin],
  ["viewer-token-file", "viewer", () => bearer(secrets["viewer-token-file"])],
  ["proxy-secret-file", "admin", () => viaProxy("admins")],
  ["mesh-key-file", "viewer", () => asNode(secrets["mesh-key-file"])],
])("replaces the secret in %s by itself, and on reload", async (file, role, caller) => {
  const first = caller();
  rotate(file);
  const second = caller();
  await vi.waitFor(async () => {
    tokensReload.runNow();
    expect(await rolesOf(first, second)).toEqual([null, role]);
  });
  rotate(file);
  await server.reload?.();
  expect(await rolesOf(second, caller())).toEqual([null, role]);
});

describe("a revoked node", () => {
  async function joinCluster(): Promise<Caller> {
    const { call, open } = askToJoin(name, newJoinToken(), Date.now());
    const response = await send(app, "POST /v1/join", {}, call);
    return asNode(open((await response.json()) as Parameters<typeof open>[0]).keys ?? "");
  }
  async function joinAndRevoke(): Promise<Caller> {
    const node = await joinCluster();
    expect(await roleOf(node)).toBe("viewer");
    expect(await outcomeOf(app, `POST /v1/nodes/${name}/revoke`, admin())).toBe("404 NODE_UNKNOWN");
    for (const changed of [true, false])
      expect(await asAdmin(`POST /v1/nodes/${name}/revoke`, { force: changed })).toMatchObject({
        revoked: { id: name },
        changed,
        rotationRequired: true,
      });
    expect(await roleOf(node)).toBeNull();
    return node;
  }

  it.each([
    ["readmit", null],
    ["unrevoke", "viewer"],
  ])("after %s, has the role %s with its old key", async (action, role) => {
    const node = await joinAndRevoke();
    expect(await asAdmin(`POST /v1/nodes/${name}/${action}`)).toMatchObject({ revoked: null, changed: true });
    expect(await roleOf(node)).toBe(role);
  });

  it("gets a new key only with a join token that is newer than the revocation", async () => {
    const { call } = askToJoin(name, newJoinToken(), Date.now());
    const old = await joinAndRevoke();
    vi.advanceTimersByTime(1000);
    expect(await outcomeOf(app, "POST /v1/join", {}, call)).toBe("403 JOIN_TOKEN_ENDED");
    expect(await roleOf(asNode(secrets["mesh-key-file"]))).toBeNull();
    expect(await rolesOf(old, await joinCluster())).toEqual([null, "viewer"]);
    expect(await asAdmin(`GET /v1/audit?category=node&search=${name}`)).toMatchObject({ total: 2 });
  });
});
