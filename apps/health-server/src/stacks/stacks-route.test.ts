import { MeshError } from "@ringrift/mesh";
import type { JobDetail } from "@ringrift/protocol";
import { jobStacksSchema, type NodeStacks } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { createApp } from "../api/routes.test.kit.ts";
import { addStacksRoute } from "./stacks-route.ts";

function stacksOf(rank: number, fingerprint: string): NodeStacks {
  const frames = [{ function: fingerprint, file: "train.py", line: 1 }];
  const groups = [{ fingerprint, frames, omittedFrames: 0, processes: [{ pid: 1, rank, isWorker: false }] }];
  return { schema: "ringrift.node-stacks/1", groups, failures: [], omittedProcesses: 1 };
}

/** Job 7 runs on nodes 0, 1 and so on. */
function serve(count: number, respond: (node: number) => NodeStacks) {
  const nodes = Array.from({ length: count }, (_, index) => ({ node: String(index), endedAt: null }));
  const detail = { job: { kind: "slurm", id: "7", name: "", user: null, endedAt: null, nodes }, ranks: [] };
  const app = createApp({ token: "secret" });
  addStacksRoute(app, { ask: async (node) => respond(Number(node)) }, (id) =>
    id === "7" ? (detail as unknown as JobDetail) : null,
  );
  return async (id: string, token: string | null = "secret"): Promise<Response> =>
    await app.request(`http://127.0.0.1/v1/jobs/${id}/stacks`, {
      method: "POST",
      headers: { host: "127.0.0.1", ...(token !== null && { authorization: `Bearer ${token}` }) },
    });
}

it("groups equal stacks across nodes, smallest group first, and names the nodes without a response", async () => {
  const post = serve(5, (node) => {
    if (node === 3) throw new MeshError("Too old.", { code: "AGENT_TOO_OLD", nextStep: "Upgrade it." });
    if (node === 4) throw new MeshError("No response.", { code: "NO_ANSWER" });
    return stacksOf(node, node === 2 ? "lock" : "reduce");
  });
  expect(jobStacksSchema.parse(await (await post("7")).json())).toMatchObject({
    groups: [
      { fingerprint: "lock", processes: [{ node: "2" }] },
      { fingerprint: "reduce", processes: [{ node: "0" }, { node: "1" }] },
    ],
    missingNodes: [
      { node: "3", code: "AGENT_TOO_OLD", reason: "Too old. Upgrade it." },
      { node: "4", code: "NO_ANSWER" },
    ],
    omittedProcesses: 3,
  });
});

it("retries nodes that exceed the mesh's rate limit, and counts the groups that it drops", async () => {
  let asked = 0;
  const post = serve(250, (node) => {
    asked += 1;
    if (asked > 100 && asked <= 150) throw new MeshError("Full.", { code: "QUESTIONS_FULL" });
    return { ...stacksOf(node, `line ${node}`), omittedProcesses: 0 };
  });
  const stacks = jobStacksSchema.parse(await (await post("7")).json());
  expect([stacks.groups.length, stacks.omittedProcesses, stacks.missingNodes]).toEqual([200, 50, []]);
});

it("asks no agent without a token or for an unknown job", async () => {
  let asked = 0;
  const post = serve(1, () => stacksOf(asked++, "a"));
  expect([(await post("7", null)).status, (await post("8")).status, asked]).toEqual([401, 404, 0]);
});
