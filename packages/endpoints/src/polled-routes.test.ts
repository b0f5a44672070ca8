import { request } from "node:http";
import { HealthCheckBase, HealthCheckResult } from "@ringrift/protocol";
import { expect, it, onTestFinished, vi } from "vitest";
import { type AccessPolicy, singleTokenPolicy } from "./access/policy.ts";
import type { EndpointSources } from "./endpoint-sources.ts";
import { createEndpoints } from "./endpoints.ts";
import { listen } from "./listen.ts";
import { createLoopWatchdog } from "./loop-watchdog.ts";
import { createPolledRoutes } from "./polled-routes.ts";

type Headers = Readonly<Record<string, string | string[]>>;

const token = "a-token-that-is-long-enough";
const polledPaths = ["/health", "/livez", "/ready", "/readyz", "/metrics"];
const clients: readonly Headers[] = [
  {},
  { accept: "application/openmetrics-text" },
  { authorization: `Bearer ${token}`, "x-forwarded-for": "192.0.2.1" },
  { authorization: "Bearer wrong", "x-forwarded-for": "192.0.2.1" },
  { authorization: [`Bearer ${token}`, "Bearer wrong"] },
  { "x-forwarded-for": "192.0.2.1" },
  { host: "stranger.example" },
  { host: "health.example" },
];

/** The same sources on two ports, one of which has the polled routes. */
async function serveBoth(anonymousReaders: AccessPolicy["anonymousReaders"], isHealthy: boolean) {
  let now = 0;
  const history = new HealthCheckBase();
  const sources = {
    health: () => new HealthCheckResult({ status: "healthy", timestamp: 1 }),
    gates: () => [{ name: "mesh", ok: isHealthy, reason: "leader server-1" }],
    parts: { history },
    metrics: async (accept, withReadings) => {
      if (!isHealthy) throw new Error("broken");
      return { contentType: accept ?? "text/plain", blocks: [Buffer.from(`up ${Number(withReadings)}\n`)] };
    },
    status: () => ({}),
    beat: createLoopWatchdog(() => now, 1000),
    publicUrl: "https://health.example/",
    access: { ...singleTokenPolicy(token), anonymousReaders },
    onError: () => undefined,
  } satisfies EndpointSources<object>;
  now = isHealthy ? 0 : 5000;
  const [plainApp, app] = [createEndpoints(sources), createEndpoints(sources)];
  const address = { host: "127.0.0.1", port: 0 };
  const plain = await listen({ ...address, app: plainApp });
  const polled = await listen({ ...address, app, polledRoutes: createPolledRoutes(sources) });
  onTestFinished(async () => void (await Promise.all([plain.close(), polled.close()])));
  return { plain: plain.port, polled: polled.port, appRequests: vi.spyOn(app, "fetch") };
}

function send(port: number, path: string, headers: Headers = {}, method: string = "GET"): Promise<unknown> {
  return new Promise((resolve, reject) => {
    request({ host: "127.0.0.1", port, path, headers, method, agent: false }, async (response) => {
      const { date: _, ...rest } = response.headers;
      resolve([response.statusCode, rest, (await response.setEncoding("utf8").toArray()).join("")]);
    })
      .on("error", reject)
      .end();
  });
}

it.each([
  ["anyone", true],
  ["local", true],
  ["nobody", true],
  ["nobody", false],
] as const)(
  "responds exactly as the app does (anonymous readers: %s, healthy: %s)",
  async (readers, isHealthy) => {
    const { plain, polled } = await serveBoth(readers, isHealthy);
    for (const path of [...polledPaths, "/metrics?nodes=no", "/readyz?verbose", "/status"]) {
      for (const headers of clients)
        expect(await send(polled, path, headers), `${path} ${JSON.stringify(headers)}`).toEqual(
          await send(plain, path, headers),
        );
      expect(await send(polled, path, {}, "POST")).toEqual(await send(plain, path, {}, "POST"));
    }
  },
);

it("serves authorized scrapes and probes without the app", async () => {
  const { polled, appRequests } = await serveBoth("nobody", true);
  for (const path of polledPaths) await send(polled, path, { authorization: `Bearer ${token}` });
  await send(polled, "/readyz");
  expect(appRequests).not.toHaveBeenCalled();
  await send(polled, "/status");
  expect(appRequests).toHaveBeenCalledOnce();
});
