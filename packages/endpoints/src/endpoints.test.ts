import { type IncomingHttpHeaders, request } from "node:http";
import { hostname, networkInterfaces } from "node:os";
import { HealthCheckBase, HealthCheckResult, type StatusDocument } from "@ringrift/protocol";
import { afterEach, describe, expect, it } from "vitest";
import { z } from "zod";
import { guard } from "./access/authorize.ts";
import { singleTokenPolicy } from "./access/policy.ts";
import { createEndpoints } from "./endpoints.ts";
import type { EndpointsApp } from "./endpoints-app.ts";
import { jsonBody } from "./json-body.ts";
import { type Listening, listen } from "./listen.ts";
import { createLoopWatchdog } from "./loop-watchdog.ts";
import { problem } from "./problem.ts";
import type { ReadinessCheck } from "./readiness.ts";

let now = 0;
let gates: ReadinessCheck[] = [];
const history = new HealthCheckBase();
const errors: string[] = [];
const build = (
  status: () => StatusDocument = () => ({ score: 100 }) as StatusDocument,
  readToken: string | null = null,
): EndpointsApp =>
  createEndpoints({
    health: () => new HealthCheckResult({ status: "healthy", timestamp: 1 }),
    gates: () => gates,
    parts: { history },
    metrics: async (accept, withReadings) => ({
      contentType: accept ?? "text/plain",
      blocks: ["ringrift_up 1\n", withReadings ? "ringrift_down 0\n" : ""].map((text) => Buffer.from(text)),
    }),
    status,
    beat: createLoopWatchdog(() => now, 1000),
    onError: (_error, path) => errors.push(path),
    host: "Listen.example",
    servers: () => [{ url: "ws://coord-1.example:8790/mesh" }],
    publicUrl: "https://health.example/",
    readToken,
  });

const open: Listening[] = [];
async function serveOnFreePort(app: EndpointsApp): Promise<string> {
  const listening = await listen({ app, host: "127.0.0.1", port: 0 });
  open.push(listening);
  return `http://127.0.0.1:${listening.port}`;
}
interface Answer {
  readonly status: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}
/** Sends exactly these headers: `fetch` would not let a test set `Host`. */
const ask = (url: string, headers: Record<string, string> = {}, body?: string): Promise<Answer> =>
  new Promise((resolve, reject) => {
    const method = body === undefined ? "GET" : "POST";
    const call = request(url, { method, headers, agent: false }, async (response) => {
      const text = (await response.setEncoding("utf8").toArray()).join("");
      resolve({ status: response.statusCode, headers: response.headers, body: text });
    });
    call.on("error", reject).end(body);
  });
afterEach(async () => {
  await Promise.all(open.splice(0).map((listening) => listening.close()));
});

describe("the endpoints", () => {
  it("answer /health with 200 and a HealthCheckResult, whatever the gates say", async () => {
    gates = [{ name: "quorum", ok: false, reason: "1 of 3 voters" }];
    const response = await build().request("/health");
    expect(response.status).toBe(200);
    expect(await response.json()).toEqual({ status: "healthy", message: "", details: {}, timestamp: 1 });
  });

  it("answer /ready with 503 and every gate's reason while one gate fails, and with 200 when none does", async () => {
    gates = [
      { name: "mesh", ok: true, reason: "connected" },
      { name: "quorum", ok: false, reason: "1 of 3 voters" },
    ];
    const app = build();
    const refused = await app.request("/ready");
    expect(refused.status).toBe(503);
    expect(await refused.json()).toMatchObject({ ready: false, gates });
    const text = await (await app.request("/readyz?verbose")).text();
    expect(text).toContain("[+]mesh ok\n[-]quorum failed: 1 of 3 voters\n");
    expect(text).toContain("readyz check failed\n");
    gates = [{ name: "mesh", ok: true, reason: "" }];
    expect((await app.request("/ready")).status).toBe(200);
  });

  it("list on /ready how the parts of the program do, which closes no gate", async () => {
    gates = [{ name: "mesh", ok: true, reason: "" }];
    for (let call = 0; call < 10; call += 1) history.recordError("the disk is full");
    const parts = [{ name: "history", status: "unhealthy", message: expect.stringContaining("100%") }];
    const answer = await build().request("/ready");
    expect(answer.status).toBe(200);
    expect(await answer.json()).toMatchObject({ ready: true, parts });
    const text = await (await build().request("/ready?verbose")).text();
    expect(text).toMatch(/^\[\.\]history unhealthy: error rate 100%.*; last error: the disk is full$/m);
    const closed = await (await build(undefined, "secret").request("/ready")).json();
    expect(closed).toMatchObject({ parts: [{ name: "history", status: "unhealthy", message: "" }] });
  });

  it("are not ready when there is no gate at all", async () => {
    gates = [];
    expect((await build().request("/ready")).status).toBe(503);
  });

  it("show a stalled main loop on /livez while /health still answers", async () => {
    now = 0;
    const app = build();
    now = 1000;
    expect((await app.request("/livez")).status).toBe(200);
    now = 1001;
    expect((await app.request("/livez")).status).toBe(503);
    expect((await app.request("/health")).status).toBe(200);
  });

  it("answer an unknown path and a throwing handler with problem+json and no stack trace", async () => {
    const app = build(() => {
      throw new Error("status is broken");
    });
    const missing = await app.request("/nope");
    expect(missing.status).toBe(404);
    expect(missing.headers.get("content-type")).toBe("application/problem+json");
    const failed = await app.request("/status");
    expect(failed.status).toBe(500);
    const body = await failed.text();
    expect(body).toContain("status is broken");
    expect(body).not.toContain("endpoints.test");
    expect(errors).toEqual(["/status"]);
  });

  it("give Prometheus everything, or with nodes=no all but the readings of nodes", async () => {
    const app = build();
    const pages = ["/metrics", "/metrics?nodes=yes", "/metrics?nodes=no"].map(async (path) =>
      (await app.request(path)).text(),
    );
    const whole = "ringrift_up 1\nringrift_down 0\n";
    expect(await Promise.all(pages)).toEqual([whole, whole, "ringrift_up 1\n"]);
  });

  it("let only those read who have the token, where that is wanted, and load balancers", async () => {
    const app = build(undefined, "secret");
    const statusOf = async (path: string, headers: Record<string, string> = {}): Promise<number> =>
      (await app.request(path, { headers })).status;
    expect(await statusOf("/status")).toBe(401);
    expect(await statusOf("/metrics", { authorization: "Bearer wrong" })).toBe(403);
    expect(await statusOf("/metrics", { authorization: "Bearer secret" })).toBe(200);
    for (const path of ["/health", "/livez"]) expect(await statusOf(path)).toBe(200);
  });
});

describe("listening", () => {
  it("names host and port when the port is in use", async () => {
    const first = await listen({ app: build(), host: "127.0.0.1", port: 0 });
    open.push(first);
    await expect(listen({ app: build(), host: "127.0.0.1", port: first.port })).rejects.toMatchObject({
      code: "PORT_IN_USE",
      message: `Port ${first.port} on 127.0.0.1 is already in use.`,
    });
  });
});

describe("the host name of a call", () => {
  it("is an address, a name of this host, that of a server or that of the public URL", async () => {
    const base = await serveOnFreePort(build());
    const known = [
      "localhost",
      hostname(),
      "192.0.2.7:8791",
      "[::1]:1",
      "coord-1.example",
      "health.example",
      "listen.example",
    ];
    for (const host of known)
      expect([host, (await ask(`${base}/status`, { host })).status]).toEqual([host, 200]);
  });

  it("is needed on every path, known or not, and its refusal says what to do", async () => {
    const app = build();
    app.get("/v1/more", (context) => context.text("more"));
    const base = await serveOnFreePort(app);
    for (const path of ["/", "/status", "/metrics", "/v1/more", "/nope"]) {
      const answer = await ask(base + path, { host: "evil.example:8791" });
      expect([path, answer.status]).toEqual([path, 421]);
      expect(answer.headers["content-type"]).toBe("application/problem+json");
      expect(JSON.parse(answer.body)).toMatchObject({
        code: "HOST_UNKNOWN",
        detail: expect.stringMatching(/"evil\.example:8791".* RINGRIFT_PUBLIC_URL /),
      });
    }
  });

  it("is shown cut and without control characters", async () => {
    const app = build();
    const host = `\u0085${"x".repeat(200)}`;
    const { detail } = (await (await app.request("/status", { headers: { host } })).json()) as {
      detail: string;
    };
    expect(detail).toContain(`"?${"x".repeat(99)}"`);
  });

  it("may be any for the checks of load balancers and Kubernetes", async () => {
    gates = [{ name: "mesh", ok: true, reason: "" }];
    now = 0;
    const base = await serveOnFreePort(build());
    for (const path of ["/health", "/ready", "/readyz", "/livez"])
      expect([path, (await ask(base + path, { host: "any.example" })).status]).toEqual([path, 200]);
  });
});

describe("changing calls", () => {
  const post = (base: string, body: string, headers: Record<string, string> = {}): Promise<Response> =>
    fetch(`${base}/change`, { method: "POST", body, headers });
  const withChange = (token: string | null): EndpointsApp => {
    const app = build();
    app.post("/change", guard(singleTokenPolicy(token), { role: "admin" }), async (context) => {
      const body = await jsonBody(context.req.raw, z.object({ step: z.number() }));
      return "value" in body ? context.json(body.value) : problem(context, body);
    });
    return app;
  };

  it("need no token on loopback while none is configured", async () => {
    const base = await serveOnFreePort(withChange(null));
    expect((await post(base, '{"step":1}')).status).toBe(200);
  });

  it("are refused without the token or with a wrong one once it is configured", async () => {
    const base = await serveOnFreePort(withChange("secret"));
    expect((await post(base, '{"step":1}')).status).toBe(401);
    expect((await post(base, '{"step":1}', { authorization: "Bearer wrong" })).status).toBe(403);
    expect((await post(base, '{"step":1}', { authorization: "Bearer secret" })).status).toBe(200);
  });

  it("are refused from any address but loopback while no token is configured", async () => {
    const addresses = Object.values(networkInterfaces()).flatMap((list) => list ?? []);
    const own = addresses.find(({ family, internal }) => family === "IPv4" && !internal);
    if (own === undefined)
      throw new Error("This test needs an IPv4 address beside loopback, and this machine has none.");
    const listening = await listen({ app: withChange(null), host: "0.0.0.0", port: 0 });
    open.push(listening);
    expect((await ask(`http://127.0.0.1:${listening.port}/change`, {}, '{"step":1}')).status).toBe(200);
    const refused = await ask(`http://${own.address}:${listening.port}/change`, {}, '{"step":1}');
    expect(refused.status).toBe(403);
    expect(JSON.parse(refused.body)).toMatchObject({
      code: "TOKEN_NOT_CONFIGURED",
      detail:
        "No API token is configured, so only local clients can make this request. Set RINGRIFT_API_TOKEN_FILE.",
    });
  });

  it.each(["forwarded", "x-forwarded-for"])(
    "are refused without a token when %s says that they came through a proxy",
    async (name) => {
      const base = await serveOnFreePort(withChange(null));
      expect((await ask(`${base}/change`, { [name]: "for=127.0.0.1" }, '{"step":1}')).status).toBe(403);
    },
  );

  it("are refused from a foreign web page, with the token too", async () => {
    const base = await serveOnFreePort(withChange("secret"));
    const from = (headers: Record<string, string>): Promise<Answer> =>
      ask(`${base}/change`, { authorization: "Bearer secret", ...headers }, '{"step":1}');
    expect((await from({ origin: base, "sec-fetch-site": "same-origin" })).status).toBe(200);
    for (const headers of [{ origin: "https://evil.example" }, { "sec-fetch-site": "cross-site" }]) {
      const refused = await from(headers);
      expect([refused.status, JSON.parse(refused.body)]).toMatchObject([403, { code: "FOREIGN_ORIGIN" }]);
    }
  });

  it("may need no body", async () => {
    const app = build();
    app.post("/change", async (context) => {
      const body = await jsonBody(context.req.raw, z.object({ step: z.number().default(7) }));
      return "value" in body ? context.json(body.value) : problem(context, body);
    });
    const base = await serveOnFreePort(app);
    expect(await (await post(base, "")).json()).toEqual({ step: 7 });
    expect((await post(base, "{")).status).toBe(400);
  });

  it("name the field of a bad body and bound its size", async () => {
    const base = await serveOnFreePort(withChange(null));
    const bad = await post(base, '{"step":"x"}');
    expect(bad.status).toBe(400);
    expect(await bad.json()).toMatchObject({ code: "BODY_INVALID", field: "step" });
    expect((await post(base, "{")).status).toBe(400);
    expect((await post(base, JSON.stringify({ step: 1, pad: "x".repeat(70_000) }))).status).toBe(413);
  });
});
