import { PassThrough } from "node:stream";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type AgentRouteParts, addAgentRoutes } from "../agent/agent-routes.ts";
import * as users from "../calling-user.ts";
import { routeAdder } from "../route.ts";
import { operatorName, type Requirement } from "./authorize.ts";
import { expiryMs, guardedApp, proxy, startMs, viaProxy } from "./guarded-app.test.kit.ts";
import type { AccessPolicy } from "./policy.ts";
import { bearer, type Caller, outcomeOf, send, signIn, tlsSocket } from "./requests.test.kit.ts";
import { expectRouteRoles } from "./route-roles.test.kit.ts";

const routes: Record<string, Partial<Requirement>> = {
  read: { role: "viewer" },
  audit: { role: "viewer", needsSignIn: true },
  report: { role: "operator", byAnyUser: true },
  operate: { role: "operator" },
  administer: { role: "admin" },
  undeclared: {},
};
const viewer = ["read", "audit"];
const operator = [...viewer, "report", "operate"];
const admin = [...operator, "administer", "undeclared"];
const [missing, wrong, lowRole] = ["401 TOKEN_MISSING", "403 TOKEN_WRONG", "403 ROLE_INSUFFICIENT"];

const node = { ...bearer("node-secret"), socket: tlsSocket() };
const loopback = { socket: { remoteAddress: "127.0.0.1" } };
const ownAddress = { socket: { remoteAddress: "192.0.2.1", localAddress: "192.0.2.1" } };
const withSecret = (secret: string): Caller => viaProxy("ada", { "x-ringrift-proxy-secret": secret });
const withCertificate = (name?: string): Caller => ({
  headers: { "x-user": "ada" },
  socket: tlsSocket(name),
});

function setUp(policy: Partial<AccessPolicy> = {}) {
  const { app, tokens } = guardedApp(policy);
  const handled: string[] = [];
  for (const [name, requirement] of Object.entries(routes))
    routeAdder(app, "access")(`GET /${name}`, {
      ...requirement,
      does: "",
      answers: {},
      handle: (_, context) => {
        handled.push(name);
        return context.body(operatorName(context, "declared"), 200, { "content-type": "text/event-stream" });
      },
    });
  /** Only the allowed routes run their handlers. All others respond with the denial. */
  async function expectAccess(caller: Caller, allowed: readonly string[], denial = lowRole): Promise<void> {
    for (const name of Object.keys(routes))
      expect(await outcomeOf(app, `GET /${name}`, caller), name).toBe(allowed.includes(name) ? "ok" : denial);
    expect(handled.splice(0)).toEqual(allowed);
  }
  return { app, tokens, expectAccess };
}

it("declares the expected role for each shared route and agent route", () => {
  const { app } = guardedApp();
  addAgentRoutes(app, { token: null } as AgentRouteParts);
  expectRouteRoles(app, "agent");
});

it.each<[string, Caller, string[], string?]>([
  ["no credentials", {}, [], missing],
  ["no credentials on loopback", loopback, ["report"], missing],
  ["a wrong token", bearer("admin-secre"), [], wrong],
  ["a token under another scheme", { headers: { authorization: "Basic admin-secret" } }, [], missing],
  ["a node token over TLS", node, ["read"]],
  ["a node token without TLS", bearer("node-secret"), [], wrong],
  ["a wrong node token", { ...node, ...bearer("other") }, [], wrong],
  ["a mapped SSO user", viaProxy("ada"), admin],
  ["a mapped SSO group", viaProxy("bob", { "x-groups": "staff" }), viewer],
  ["several SSO groups", viaProxy("bob", { "x-groups": "staff, sre" }), operator],
  ["an unmapped SSO user", viaProxy("adam", { "x-groups": "sre-guests" }), []],
  ["swapped SSO user and group names", viaProxy("sre", { "x-groups": "ada" }), []],
  ["no SSO user", viaProxy("", { "x-groups": "sre" }), [], missing],
  ["the longest SSO name", viaProxy("a".repeat(200), { "x-groups": "sre" }), operator],
  ["an overlong SSO name", viaProxy("a".repeat(201), { "x-groups": "sre" }), [], missing],
  ["a control character in the SSO name", viaProxy("a\tb", { "x-groups": "sre" }), [], missing],
  ["the proxy's own bearer token", viaProxy("ada", bearer("id-token").headers), admin],
  ["a token through the proxy", viaProxy("ada", bearer("viewer-secret").headers), viewer],
  ["a wrong proxy secret", withSecret("proxy-secreT"), [], "403 PROXY_UNTRUSTED"],
  ["an empty proxy secret", withSecret(""), [], "403 PROXY_UNTRUSTED"],
  ["no proxy secret", { headers: { "x-user": "ada" } }, [], missing],
  ["a wrong proxy certificate", withCertificate("other"), [], missing],
  ["no proxy certificate", withCertificate(), [], missing],
])("limits the access of a caller with %s", (_, caller, allowed, denial) =>
  setUp().expectAccess(caller, allowed, denial),
);

it.each([
  ["viewer-file", viewer],
  ["admin-file", admin],
  ["viewer-secret", viewer],
  ["operator-secret", operator],
  ["admin-secret", admin],
])("grants the token %s and its session exactly its role", async (secret, allowed) => {
  const { app, expectAccess } = setUp();
  for (const caller of [bearer(secret), await signIn(app, secret)]) await expectAccess(caller, allowed);
  const session = await send(app, "GET /v1/session", bearer(secret));
  expect(await session.json()).toMatchObject({ mayChange: allowed !== viewer });
});

it.each([
  ["expired", "403 TOKEN_EXPIRED"],
  ["revoked", wrong],
])("rejects a token, its session and a new sign-in once it is %s", async (state, denial) => {
  const { app, tokens, expectAccess } = setUp();
  const [token, session] = [bearer("admin-secret"), await signIn(app, "admin-secret")];
  vi.setSystemTime(expiryMs - 1);
  for (const caller of [token, session]) await expectAccess(caller, admin);
  if (state === "expired") vi.setSystemTime(expiryMs);
  else tokens.pop();
  await expectAccess(token, [], denial);
  await expectAccess(session, [], missing);
  expect(await outcomeOf(app, "POST /v1/session", {}, { token: "admin-secret" })).toBe(denial);
});

it("trusts a pinned proxy certificate until it expires, and no secret that is not configured", async () => {
  const { expectAccess } = setUp({ proxy: () => ({ ...proxy, secret: null }) });
  await expectAccess(withSecret(""), [], "403 PROXY_UNTRUSTED");
  vi.setSystemTime(expiryMs - 1);
  await expectAccess(withCertificate("pinned"), admin);
  vi.setSystemTime(expiryMs);
  await expectAccess(withCertificate("pinned"), [], missing);
});

it("ignores proxy headers without SSO", () =>
  setUp({ proxy: () => null }).expectAccess(viaProxy("ada"), [], missing));

describe("a session", () => {
  it("expires after 30 days", async () => {
    const { app, expectAccess } = setUp();
    const session = await signIn(app, "admin-file");
    vi.setSystemTime(startMs + 30 * 86_400_000 - 1);
    await expectAccess(session, admin);
    vi.advanceTimersByTime(1);
    await expectAccess(session, [], missing);
  });

  it("ends on sign-out, when it is replaced, and when the API token is rotated", async () => {
    let apiToken = "admin-file";
    const { app, expectAccess } = setUp({ apiToken: () => apiToken });
    const [signedOut, replaced] = [await signIn(app, "admin-secret"), await signIn(app, "admin-secret")];
    const current = await signIn(app, "admin-secret", replaced);
    await send(app, "DELETE /v1/session", signedOut);
    for (const session of [signedOut, replaced]) await expectAccess(session, [], missing);
    await expectAccess(current, admin);
    apiToken = "rotated";
    await expectAccess(current, [], missing);
  });

  it("works with named tokens alone", async () => {
    const { app, expectAccess } = setUp({ apiToken: () => null });
    await expectAccess(await signIn(app, "viewer-secret"), viewer);
  });

  it("is not issued for a node token", async () => {
    expect(await outcomeOf(setUp().app, "POST /v1/session", node, { token: "node-secret" })).toBe(wrong);
  });

  it.each([
    ["https://localhost", {}],
    ["http://localhost", { "x-forwarded-proto": "https" }],
  ])("has a Secure cookie at %s with %j", async (url, headers) => {
    const response = await send(setUp().app, `POST ${url}/v1/session`, { headers }, { token: "admin-file" });
    expect(response.headers.get("set-cookie")).toContain("; Secure");
  });

  it.each([{ origin: "http://localhost:81" }, { "sec-fetch-site": "same-site" }])(
    "can only read from another origin: %j",
    async (foreign) => {
      const { app, expectAccess } = setUp();
      const caller = { ...loopback, headers: { ...(await signIn(app, "admin-file")).headers, ...foreign } };
      expect(await outcomeOf(app, "DELETE /v1/session", caller)).toBe("403 FOREIGN_ORIGIN");
      await expectAccess(caller, ["read"], "403 FOREIGN_ORIGIN");
    },
  );
});

it.each<[AccessPolicy["anonymousReaders"], string, Caller, string[], string]>([
  ["anyone", "a remote caller", {}, ["read"], missing],
  ["anyone", "an unmapped SSO user", viaProxy("bob"), [], lowRole],
  ["anyone", "a proxy without a user", { socket: tlsSocket("pinned") }, [], missing],
  ["anyone", "a wrong proxy secret", withSecret("other"), [], "403 PROXY_UNTRUSTED"],
  ["local", "a remote caller", {}, [], missing],
  ["local", "the host's own address", ownAddress, ["read"], missing],
  ["local", "a forwarded request", { ...loopback, headers: { via: "nginx" } }, [], missing],
])("limits anonymous reading by %s for %s", (anonymousReaders, _, caller, allowed, denial) =>
  setUp({ anonymousReaders }).expectAccess(caller, allowed, denial),
);

type LocalCase = [string, number | null, Caller, string[], string?];
it.each<LocalCase>([
  ["root", 0, loopback, admin],
  ["the service user", 990, loopback, admin],
  ["another user", 1, loopback, ["report"]],
  ["an unidentified user", null, loopback, ["report"]],
  ["root on an external address", 0, ownAddress, []],
  ["root once an API token exists", 0, loopback, ["report"], "admin-file"],
  ["root with an empty API token", 0, loopback, ["report"], ""],
  ...["forwarded", "x-forwarded-for", "x-real-ip", "via", "x-ringrift-proxy-secret"].map(
    (name): LocalCase => [`a proxy that adds ${name}`, 0, { ...loopback, headers: { [name]: "x" } }, []],
  ),
])("limits the local access of %s", async (_, uid, caller, allowed, apiToken) => {
  vi.spyOn(users, "callingUser").mockResolvedValue(uid);
  vi.spyOn(process, "geteuid").mockReturnValue(990);
  onTestFinished(() => void vi.restoreAllMocks());
  await setUp({ apiToken: () => apiToken ?? null, proxy: () => null }).expectAccess(caller, allowed, missing);
});

it.each([
  ["admin", bearer("admin-secret")],
  ["ada", viaProxy("ada")],
  ["a".repeat(60), viaProxy("a".repeat(61), { "x-groups": "sre" })],
  ["declared", bearer("admin-file")],
])("attributes a change to the verified name, unless the credential is shared: %s", async (name, caller) => {
  expect(await (await send(setUp().app, "GET /operate", caller)).text()).toBe(name);
});

it("shows readiness details only to readers and on the host", async () => {
  const { app } = setUp();
  const showsDetails = async (caller: Caller): Promise<boolean> =>
    (await (await send(app, "GET /readyz", caller)).text()).includes("server-1");
  expect(await Promise.all([{}, bearer("viewer-file"), ownAddress].map(showsDetails))).toEqual([
    false,
    true,
    true,
  ]);
});

it("closes a stream within 1 s of a revocation, and one through the proxy after 5 minutes", async () => {
  const { app, tokens } = setUp();
  const callers = [bearer("admin-secret"), viaProxy("ada"), bearer("viewer-secret")].map((caller) => ({
    ...caller,
    outgoing: new PassThrough(),
  }));
  for (const caller of callers) await send(app, "GET /read", caller);
  const closedAfter = async (seconds: number): Promise<boolean[]> => {
    await vi.advanceTimersByTimeAsync(seconds * 1000);
    return callers.map(({ outgoing }) => outgoing.destroyed);
  };
  tokens.pop();
  expect(await closedAfter(1)).toEqual([true, false, false]);
  expect(await closedAfter(299)).toEqual([true, false, false]);
  expect(await closedAfter(1)).toEqual([true, true, false]);
  expect(vi.getTimerCount()).toBe(1);
});
