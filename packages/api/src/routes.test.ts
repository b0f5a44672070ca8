import { member } from "@ringrift/cluster-state/test-kit";
import { createEndpoints, createLoopWatchdog, type EndpointsApp } from "@ringrift/endpoints";
import { expectRouteRoles } from "@ringrift/endpoints/test-kit";
import { EventLog, MemoryStore, type StoredBefore } from "@ringrift/history";
import { HealthCheckResult } from "@ringrift/protocol";
import {
  daemonListSchema,
  eventListSchema,
  gateAnswerSchema,
  gpuListSchema,
  jobListSchema,
  leaderAnswerSchema,
  memberListSchema,
  nodeDetailSchema,
  nodeListSchema,
  pipelineAnswerSchema,
} from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { createHost, type Host, type HostPlan } from "./host.test.kit.ts";
import { addLiveRoute } from "./live/live-route.ts";
import { addReadingRoutes } from "./routes.ts";

function setUp(
  role: "server" | "agent",
  plan: Pick<HostPlan, "eventLog"> = {},
): Host & { readonly app: EndpointsApp } {
  const id = role === "agent" ? "gpu-1" : "server-1";
  const host = createHost({ id, role, startedAtSeconds: 0, members: [member("gpu-1")], ...plan });
  host.at(0);
  const app = createEndpoints({
    health: () => new HealthCheckResult({ status: "healthy", timestamp: 10 }),
    gates: () => [],
    metrics: async () => ({ contentType: "text/plain", blocks: [] }),
    status: () => host.overview.status(),
    beat: createLoopWatchdog(() => 0, 1000),
    onError: (error) => {
      throw error;
    },
  });
  addReadingRoutes(app, host.overview);
  return { ...host, app };
}

const schemas = {
  nodes: nodeListSchema,
  "nodes/gpu-1": nodeDetailSchema,
  gpus: gpuListSchema,
  jobs: jobListSchema,
  leader: leaderAnswerSchema,
  members: memberListSchema,
  daemons: daemonListSchema,
  pipeline: pipelineAnswerSchema,
  events: eventListSchema,
};

describe.each(["server", "agent"] as const)("the read-only routes of a %s", (role) => {
  it.each(Object.entries(schemas))("respond to /v1/%s according to its schema", async (path, schema) => {
    const response = await setUp(role).app.request(`/v1/${path}`);
    expect(response.status).toBe(200);
    expect(schema.safeParse(await response.json()).error).toBeUndefined();
  });

  it("report an unknown node, and where to find it", async () => {
    const response = await setUp(role).app.request("/v1/nodes/gpu-9");
    expect(response.status).toBe(404);
    const { detail } = (await response.json()) as { detail: string };
    expect(detail).toContain("gpu-9");
    expect(detail).toContain(role === "server" ? "ringrift nodes" : "health-server");
  });

  it("respond to a gate query with 200, or with 409 and the reasons when paused", async () => {
    const { app, overview, mesh, at } = setUp(role);
    const running = await app.request("/v1/pipeline/gate");
    expect(running.status).toBe(200);
    expect(gateAnswerSchema.parse(await running.json()).run).toBe(true);
    const reasons = ["critical_circuit_open:training"];
    const circuits = [{ name: "training", state: "open", critical: true }] as const;
    const report = { full: true, seq: 1, sentAt: 0, version: "1", startedAt: 0, checks: [] };
    overview.applyReport("gpu-1", { ...report, state: "degraded", circuits });
    // An agent receives the gate decision from the servers.
    if (role === "agent") mesh.gate = { state: "paused", reasons, quietSeconds: null, ageMs: 0 };
    at(1);
    at(31);
    const response = await app.request("/v1/pipeline/gate");
    expect(response.status).toBe(409);
    expect(await response.json()).toEqual({ run: false, known: true, reasons, ageSeconds: 0 });
  });

  it("reject an invalid sequence number", async () => {
    const response = await setUp(role).app.request("/v1/events?after=-1");
    expect(response.status).toBe(400);
    expect(await response.json()).toMatchObject({ code: "QUERY_INVALID", field: "after" });
  });
});

/** Reads a stream of server-sent events until `count` have arrived. */
async function readEvents(response: Response, count: number): Promise<Record<string, string>[]> {
  const reader = (response.body as ReadableStream<Uint8Array>).getReader();
  const decoder = new TextDecoder();
  let text = "";
  while (text.split("\n\n").length <= count) {
    const { done, value } = await reader.read();
    if (done) break;
    text += decoder.decode(value, { stream: true });
  }
  await reader.cancel();
  return text
    .split("\n\n")
    .slice(0, count)
    .map((block) => Object.fromEntries(block.split("\n").map((line) => line.split(/: (.*)/s, 2))));
}

it("omits routine events on request, before it applies the limit", async () => {
  const { app, overview } = setUp("server");
  const data = { nodeId: "gpu-9", reason: "" };
  for (const name of ["NODE_DOWN", "NODE_UP", "NODE_UP"] as const)
    overview.events.record({ name, data }, 10, null);
  const list = async (query: string) =>
    await (await app.request(`/v1/events?node=gpu-9&limit=1${query}`)).json();
  expect(await list("")).toMatchObject({ events: [{ name: "NODE_UP" }], truncated: true });
  expect(await list("&routine=false")).toMatchObject({ events: [{ name: "NODE_DOWN" }], truncated: false });
  expect(await list("&routine=no")).toMatchObject({ code: "QUERY_INVALID", field: "routine" });
});

describe("the event stream", () => {
  const stream = { accept: "text/event-stream" };
  const setUpStream = () => {
    const { app, overview } = setUp("server");
    const happen = (nodeId: string) =>
      overview.events.record({ name: "NODE_DOWN", data: { nodeId, reason: "silent" } }, 10, null);
    return { app, events: overview.events, happen };
  };

  it("begins with the next event, as a CloudEvent under its name and id", async () => {
    const { app, events, happen } = setUpStream();
    happen("gpu-1");
    const response = await app.request("/v1/events", { headers: stream });
    expect(response.headers.get("content-type")).toBe("text/event-stream");
    happen("gpu-2");
    const [event] = await readEvents(response, 1);
    expect(event).toMatchObject({ event: "NODE_DOWN", id: `${events.lastSeq}@server-1` });
    expect(JSON.parse(event?.data ?? "")).toMatchObject({
      specversion: "1.0",
      type: "io.ringrift.health.node_down",
      data: { nodeId: "gpu-2" },
    });
  });

  it("contains only events that match the filter", async () => {
    const { app, happen } = setUpStream();
    for (const id of ["gpu-1", "gpu-2", "gpu-1"]) happen(id);
    const response = await app.request("/v1/events?after=0&node=gpu-2", { headers: stream });
    const [event] = await readEvents(response, 1);
    expect(JSON.parse(event?.data ?? "")).toMatchObject({ data: { nodeId: "gpu-2" } });
  });

  it("resumes after a client's last event, or 1 minute earlier if that came from another server", async () => {
    const { app, events, happen } = setUpStream();
    happen("gpu-1");
    const first = events.lastSeq;
    happen("gpu-2");
    const dataAfter = async (id: string): Promise<string | undefined> => {
      const response = await app.request("/v1/events", { headers: { ...stream, "last-event-id": id } });
      return (await readEvents(response, 1))[0]?.data;
    };
    expect(await dataAfter(`${first}@server-1`)).toContain("gpu-2");
    expect(await dataAfter(`${first + 5000}@server-2`)).toContain("gpu-1");
    expect(await dataAfter(`${first + 3_600_000}@server-2`)).toContain("gpu-1");
  });

  it("waits for the next event even if a client requests a future position", async () => {
    const { app, events, happen } = setUpStream();
    happen("gpu-1");
    const response = await app.request(`/v1/events?after=${events.lastSeq + 3_600_000}`, { headers: stream });
    const reading = readEvents(response, events.newest.length + 1);
    // A loop that does not wait would keep this timer from ever firing.
    await new Promise((resolve) => setTimeout(resolve, 10));
    happen("gpu-2");
    expect((await reading).at(-1)?.data).toContain("gpu-2");
  });

  it("begins once the previous run's log is open", async () => {
    const { promise, resolve } = Promise.withResolvers<StoredBefore>();
    const store = Object.assign(new MemoryStore(), { open: () => promise });
    const log = new EventLog({ emitter: "server-1", start: 1, store, wallSeconds: () => 10 });
    void log.open();
    const { app } = setUp("server", { eventLog: log });
    const asked = app.request("/v1/events");
    resolve({ lastSeq: 5_000_000, starts: [] });
    const { lastSeq } = eventListSchema.parse(await (await asked).json());
    expect(lastSeq).toBeGreaterThanOrEqual(5_000_000);
  });

  it("rejects an invalid ID, and clients over the limit until one disconnects", async () => {
    const { app, happen } = setUpStream();
    const bad = await app.request("/v1/events", { headers: { ...stream, "last-event-id": "x" } });
    expect(await bad.json()).toMatchObject({ status: 400, field: "Last-Event-ID" });
    const open = await Promise.all(
      Array.from({ length: 64 }, () => app.request("/v1/events", { headers: stream })),
    );
    expect((await app.request("/v1/events", { headers: stream })).status).toBe(503);
    await open[0]?.body?.cancel();
    happen("gpu-1");
    await new Promise((resolve) => setTimeout(resolve, 10));
    const again = await app.request("/v1/events", { headers: stream });
    expect(again.status).toBe(200);
    for (const response of [...open.slice(1), again]) await response.body?.cancel();
  });
});

it.each(["server", "agent"] as const)("declares the expected role for each %s route", (role) => {
  const { app, overview } = setUp(role);
  addLiveRoute(app, overview);
  expectRouteRoles(app, role);
});
