import { applyProposal, readDecisions } from "@ringrift/decisions/internal";
import { type Listening, listen } from "@ringrift/endpoints";
import { type AgreedView, type Mesh, MeshError } from "@ringrift/mesh";
import { HealthCheckOrchestrator } from "@ringrift/node-state/internal";
import { afterEach, describe, expect, it } from "vitest";
import { createApp } from "../api/routes.test.kit.ts";
import { addRetireRoutes } from "./retire-routes.ts";

let listening: Listening | undefined;
afterEach(() => listening?.close());

/** A single-server mesh that commits proposals immediately. */
function lonelyMesh(): Pick<Mesh, "propose"> {
  let agreed: AgreedView = { value: "", stamp: "1.0", confirmed: true };
  let version = 0;
  return {
    propose: async (proposal) => {
      const value = applyProposal(agreed.value, proposal);
      version += 1;
      agreed = { value, stamp: `1.${version}`, confirmed: true };
      return agreed;
    },
  };
}

async function startServer({
  mesh = lonelyMesh(),
  token = null,
}: {
  mesh?: Pick<Mesh, "propose">;
  token?: string | null;
} = {}) {
  const orchestrator = new HealthCheckOrchestrator({ emit: () => undefined });
  const facts = { link: "down", lastSeenSeconds: 9, reason: "silent", version: "1" } as const;
  orchestrator.applyMembers(
    [
      { id: "gpu-1", role: "agent", ...facts },
      { id: "s1", role: "server", ...facts },
    ],
    0,
  );
  const app = createApp({ token });
  const cluster = {
    orchestrator,
    wallSeconds: () => 7,
    onMeshEvent: (event: { type: string; agreed?: AgreedView }) =>
      orchestrator.setRetired(readDecisions(event.agreed?.value ?? "").retired, null),
  };
  addRetireRoutes(app, { mesh, cluster });
  listening = await listen({ app, host: "127.0.0.1", port: 0 });
  const base = `http://127.0.0.1:${listening.port}/v1/nodes`;
  const post = async (path: string, body?: string, headers: Record<string, string> = {}) => {
    const response = await fetch(`${base}/${path}`, {
      method: "POST",
      headers,
      ...(body === undefined ? {} : { body }),
    });
    return {
      status: response.status,
      headers: response.headers,
      json: (await response.json()) as Record<string, unknown>,
    };
  };
  return { post, orchestrator };
}

const refusing = (code: string, nextStep?: string): Pick<Mesh, "propose"> => ({
  propose: async () => {
    throw new MeshError("The servers said no.", { code, ...(nextStep === undefined ? {} : { nextStep }) });
  },
});

describe("retiring a node", () => {
  it("returns the committed state, which this server applies immediately", async () => {
    const { post, orchestrator } = await startServer();
    const retired = { reason: "sent back", at: 7 };
    expect(await post("gpu-1/retire", '{"reason":"sent back"}')).toMatchObject({
      status: 200,
      json: { schema: "ringrift.retirement/1", node: "gpu-1", retired, stamp: "1.1" },
    });
    expect(orchestrator.getNodeHealth("gpu-1")).toMatchObject({ state: "retired", retired });
    expect(await post("gpu-1/unretire")).toMatchObject({ status: 200, json: { retired: null } });
    expect(orchestrator.getNodeHealth("gpu-1")?.state).toBe("offline");
  });

  it("can be repeated, but not with another reason", async () => {
    const { post } = await startServer();
    for (const body of [undefined, "{}", '{"reason":""}'])
      expect((await post("gpu-1/retire", body)).status).toBe(200);
    const other = await post("gpu-1/retire", '{"reason":"burnt"}');
    expect(other).toMatchObject({ status: 409, json: { code: "ALREADY_RETIRED" } });
  });

  it("requires a known agent", async () => {
    const { post } = await startServer();
    expect(await post("gpu-2/retire")).toMatchObject({ status: 404, json: { code: "NODE_UNKNOWN" } });
    expect(await post("gpu-2/unretire")).toMatchObject({ status: 404, json: { code: "NODE_UNKNOWN" } });
    expect(await post("s1/retire")).toMatchObject({ status: 409, json: { code: "NODE_IS_SERVER" } });
  });

  it("needs the token where one is configured", async () => {
    const { post, orchestrator } = await startServer({ token: "secret" });
    expect((await post("gpu-1/retire")).status).toBe(401);
    expect((await post("gpu-1/retire", "", { authorization: "Bearer guess" })).status).toBe(403);
    expect(orchestrator.getNodeHealth("gpu-1")?.state).toBe("offline");
    expect((await post("gpu-1/retire", "", { authorization: "Bearer secret" })).status).toBe(200);
  });

  it.each([
    ["{", 400, "BODY_NOT_JSON"],
    ['{"reason":5}', 400, "BODY_INVALID"],
    ['{"reason":"a\\nb"}', 400, "BODY_INVALID"],
    [JSON.stringify({ reason: "x".repeat(201) }), 400, "BODY_INVALID"],
    ['{"why":"typo"}', 400, "BODY_INVALID"],
    [JSON.stringify({ reason: "x".repeat(70_000) }), 413, "BODY_TOO_LARGE"],
  ])("refuses the body %.20s", async (body, status, code) => {
    const { post } = await startServer();
    const response = await post("gpu-1/retire", body);
    expect(response).toMatchObject({ status, json: { code } });
    expect(response.headers.get("content-type")).toBe("application/problem+json");
  });

  it("returns a retryable error without a leader", async () => {
    const { post } = await startServer({ mesh: refusing("NO_LEADER", "Try again in a moment.") });
    const response = await post("gpu-1/retire");
    expect(response).toMatchObject({
      status: 503,
      json: { code: "NO_LEADER", detail: "The servers said no. Try again in a moment." },
    });
    expect(response.headers.get("retry-after")).toBe("1");
  });

  it.each([
    ["NOT_AGREED", 504],
    ["AGREED_TOO_LONG", 409],
    ["SOMETHING_ELSE", 500],
  ])("maps %s to status %i", async (code, status) => {
    const { post, orchestrator } = await startServer({ mesh: refusing(code) });
    expect((await post("gpu-1/retire")).status).toBe(status);
    expect(orchestrator.getNodeHealth("gpu-1")?.state).toBe("offline");
  });
});
