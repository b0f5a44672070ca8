import { type Listening, listen } from "@ringrift/endpoints";
import { MeshError } from "@ringrift/mesh";
import { HealthCheckOrchestrator } from "@ringrift/node-state/internal";
import type { AgentQuestion, LinkState } from "@ringrift/protocol";
import { afterEach, describe, expect, it } from "vitest";
import { createApp } from "../api/routes.test.kit.ts";
import { addDaemonRoutes } from "./daemon-routes.ts";

let listening: Listening | undefined;
afterEach(() => listening?.close());

/** A server whose agent rejects every request with `error`. Null if no request is expected. */
async function startServer(
  error: MeshError | null,
  { link = "alive" as LinkState, token = null as string | null } = {},
) {
  const orchestrator = new HealthCheckOrchestrator({ emit: () => undefined });
  const facts = { link, lastSeenSeconds: 0, reason: "", version: "1" };
  orchestrator.applyMembers(
    [
      { id: "gpu-1", role: "agent", ...facts },
      { id: "s1", role: "server", ...facts },
    ],
    0,
  );
  const forwarded: AgentQuestion[] = [];
  const app = createApp({ token });
  const mesh = {
    ask: async (_node: string, question: AgentQuestion) => {
      forwarded.push(question);
      throw error;
    },
  };
  addDaemonRoutes(app, { mesh, cluster: { orchestrator } });
  listening = await listen({ app, host: "127.0.0.1", port: 0 });
  const base = `http://127.0.0.1:${listening.port}/v1/nodes`;
  const call = async (method: "GET" | "POST", path: string) => {
    const response = await fetch(`${base}/${path}`, { method });
    return {
      status: response.status,
      retryAfter: response.headers.get("retry-after"),
      json: (await response.json()) as Record<string, unknown>,
    };
  };
  return { call, forwarded };
}

const refusal = (code: string, nextStep?: string): MeshError =>
  new MeshError("No.", { code, ...(nextStep === undefined ? {} : { nextStep }) });

describe("a daemon request to a server", () => {
  it("is forwarded to the agent unchanged", async () => {
    const { call, forwarded } = await startServer(refusal("X"));
    await call("GET", "gpu-1/daemons/a%20b/logs");
    await call("GET", "gpu-1/daemons/a/logs?lines=7");
    for (const act of ["start", "stop", "restart"]) await call("POST", `gpu-1/daemons/a/${act}`);
    expect(forwarded).toEqual([
      { type: "daemon_logs", daemon: "a b", lines: 100 },
      { type: "daemon_logs", daemon: "a", lines: 7 },
      { type: "daemon_act", daemon: "a", act: "start" },
      { type: "daemon_act", daemon: "a", act: "stop" },
      { type: "daemon_act", daemon: "a", act: "restart" },
    ]);
  });

  it("is not forwarded if the node, query or token is invalid", async () => {
    const { call, forwarded } = await startServer(null);
    expect(await call("POST", "gpu-2/daemons/a/stop")).toMatchObject({
      status: 404,
      json: { code: "NODE_UNKNOWN" },
    });
    expect(await call("GET", "s1/daemons/a/logs")).toMatchObject({
      status: 409,
      json: { code: "NODE_IS_SERVER" },
    });
    expect(await call("GET", "gpu-1/daemons/a/logs?lines=many")).toMatchObject({
      status: 400,
      json: { code: "QUERY_INVALID", field: "lines" },
    });
    await listening?.close();
    const guarded = await startServer(null, { token: "secret" });
    for (const [method, path] of [
      ["GET", "logs"],
      ["POST", "restart"],
    ] as const)
      expect((await guarded.call(method, `gpu-1/daemons/a/${path}`)).status).toBe(401);
    expect([...forwarded, ...guarded.forwarded]).toEqual([]);
  });

  it.each([
    ["DAEMON_UNKNOWN", 404, null],
    ["SUPERVISOR_NOT_RUNNING", 409, null],
    ["AGENT_TOO_OLD", 501, null],
    ["QUESTIONS_FULL", 503, "1"],
    ["AGENT_BUSY", 503, "1"],
  ])("that fails with %s returns %d and a next step", async (code, status, retryAfter) => {
    const { call } = await startServer(refusal(code, "Do this."));
    expect(await call("POST", "gpu-1/daemons/a/stop")).toMatchObject({
      status,
      retryAfter,
      json: { code, detail: "No. Do this." },
    });
  });

  it.each([
    ["alive", "The node is connected to other servers. Send the request to one of them."],
    ["down", "Inspect the node: ringrift node gpu-1"],
  ] as const)("for a node without a connection, which is %s, says what to do", async (link, next) => {
    const { call } = await startServer(refusal("NOT_CONNECTED"), { link });
    expect(await call("POST", "gpu-1/daemons/a/stop")).toMatchObject({
      status: 503,
      json: { code: "NOT_CONNECTED", detail: `No. ${next}` },
    });
  });

  it("that times out reports that it may still complete", async () => {
    const { call } = await startServer(refusal("NO_ANSWER"));
    expect(await call("POST", "gpu-1/daemons/a/stop")).toMatchObject({
      status: 504,
      json: { detail: "No. The operation may still complete. Check the daemon's state: ringrift daemons" },
    });
    expect(await call("GET", "gpu-1/daemons/a/logs")).toMatchObject({
      status: 504,
      json: { detail: "No. Inspect the node: ringrift node gpu-1" },
    });
  });
});
