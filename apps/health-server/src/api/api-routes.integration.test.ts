import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadConfig } from "@ringrift/config";
import type { EndpointsApp } from "@ringrift/endpoints";
import * as endpoints from "@ringrift/endpoints/internal";
import { clusterSeries } from "@ringrift/history/internal";
import type { ProgramContext } from "@ringrift/program";
import { createClock } from "@ringrift/program/internal";
import { eventSchemas } from "@ringrift/protocol/internal";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { startHealthServer } from "../health-server.ts";
import type { ApiDocument, ApiOperation } from "./openapi-document.ts";

const apps: EndpointsApp[] = [];
const dataDir = mkdtempSync(join(tmpdir(), "api-routes-"));
let server: Awaited<ReturnType<typeof startHealthServer>>;
beforeAll(async () => {
  const { listenOnceThere } = endpoints;
  // The real server with its real port; this only shows which app it serves.
  vi.spyOn(endpoints, "listenOnceThere").mockImplementation((options, onProblem) => {
    apps.push(options.app);
    return listenOnceThere(options, onProblem);
  });
  const config = loadConfig("health-server", { flags: { port: "0", "data-dir": dataDir }, env: {} });
  const ignore = (): void => undefined;
  const log = {
    info: ignore,
    warn: ignore,
    error: ignore,
    debug: ignore,
  } as unknown as ProgramContext["log"];
  const clock = createClock();
  server = await startHealthServer(config, {
    log,
    version: "1.2.3",
    clock,
    startedAtSeconds: clock.nowSeconds(),
  });
});
afterAll(async () => {
  await server?.stop("asked");
  rmSync(dataDir, { recursive: true, force: true });
});

const describedCalls = async (): Promise<{ readonly call: string; readonly operation: ApiOperation }[]> => {
  const document = (await (await apps[0]?.request("http://127.0.0.1/openapi.json"))?.json()) as ApiDocument;
  return Object.entries(document.paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({
      call: `${method.toUpperCase()} ${path}`,
      operation,
    })),
  );
};

it("describes every route of the server, and no other", async () => {
  const served = (apps[0]?.routes ?? [])
    .filter(({ method }) => method !== "ALL")
    .map(({ method, path }) => `${method} ${path.replace(/:(\w+)(?:\{.*?\})?/g, "{$1}")}`);
  const described = (await describedCalls()).filter(({ operation }) => operation.servers === undefined);
  expect(described.map(({ call }) => call).toSorted()).toEqual([...new Set(served)].toSorted());
});

it("needs the token for every call that changes something, on server and agent", async () => {
  const open = (await describedCalls()).filter(({ operation }) => operation.security === undefined);
  expect(open.map(({ call }) => call).filter((call) => !call.startsWith("GET "))).toEqual([
    "POST /v1/session",
    "DELETE /v1/session",
    // It changes nothing, and has a token of its own.
    "POST /v1/join",
  ]);
});

it("gives each call a place of its own on the page, and links to no other", async () => {
  const html = (await (await apps[0]?.request("http://127.0.0.1/docs"))?.text()) ?? "";
  const ids = [...html.matchAll(/ id="([^"]+)"/g)].map(([, id]) => id);
  expect(ids.length).toBeGreaterThan(30);
  expect(new Set(ids).size).toBe(ids.length);
  const links = new Set([...html.matchAll(/href="#([^"]+)"/g)].map(([, id]) => id));
  expect([...links].filter((id) => !ids.includes(id))).toEqual([]);
  expect(html).not.toContain("<script");
});

it("sends the description again only when it has changed", async () => {
  const ask = (headers: Record<string, string>) =>
    apps[0]?.request("http://127.0.0.1/openapi.json", { headers });
  const first = await ask({});
  expect(await first?.json()).toMatchObject({ openapi: "3.1.0", info: { version: "1.2.3" } });
  expect((await ask({ "if-none-match": first?.headers.get("etag") ?? "" }))?.status).toBe(304);
});

it.each([
  ["a".repeat(16_001), /limit of \d+ characters/],
  [",".repeat(10_000), /limit of \d+ (?:characters|comma-separated items)/],
  ["*".repeat(101), /limit of \d+ wildcards/],
])("bounds every query parameter (%#)", async (value, limit) => {
  const reads = (await describedCalls()).filter(
    ({ call, operation }) =>
      call.startsWith("GET ") && operation.servers === undefined && !operation.security,
  );
  const queries = reads.flatMap(({ call, operation }) =>
    operation.parameters.filter((each) => each.in === "query").map(({ name }) => `${call.slice(4)}?${name}=`),
  );
  expect(queries.length).toBeGreaterThan(30);
  for (const query of queries) {
    const response = await apps[0]?.request(`http://127.0.0.1${query}${value}`);
    expect([query, response?.status, await response?.text()]).toEqual([
      query,
      400,
      expect.stringMatching(limit),
    ]);
  }
});

it.each([
  `past-jobs?node=gpu-[0001-4096]`,
  `past-jobs?node=${Array.from({ length: 1750 }, (_, index) => index).join()}`,
  `events?name=${Object.keys(eventSchemas).join()}`,
  `history?series=${Object.keys(clusterSeries).join()}`,
])("accepts the largest requests of the CLI and the dashboard (%#)", async (path) => {
  expect((await apps[0]?.request(`http://127.0.0.1/v1/${path}`))?.status).toBe(200);
});
