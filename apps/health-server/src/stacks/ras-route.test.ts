import { type RunningJob, runningJobs } from "@ringrift/jobs";
import { MeshError } from "@ringrift/mesh";
import type { NodeRank, NodeRun } from "@ringrift/protocol";
import type { RasFinding } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { createApp } from "../api/routes.test.kit.ts";
import { addRasRoute } from "./ras-route.ts";
import { planStackRequests } from "./stack-requests.ts";

const owner = { kind: "slurm", id: "7", name: "", user: null } as const;
const load = (kind: "weak" | "full" | "idle") => ({ load: { kind, at: 0, usualWatts: 600 } });
const behind: RasFinding = { state: "behind", suspect: { host: "10.0.0.1", pid: 11, more: 0 } };

/** An unmodified job without consent, with one rank on each of two nodes. */
function jobsOf(
  change: (rank: number) => Partial<NodeRank> = () => ({}),
  fields: Partial<NodeRun> = {},
): ReadonlyMap<string, RunningJob> {
  const nodes = [0, 1].map((rank) => {
    const one = { pid: 10 + rank, rank, gpu: "a", process: "running", processAt: 0, progress: null } as const;
    const ranks = [{ ...one, ...load("weak"), ...change(rank) }];
    const run = { ...owner, command: "", seenAt: 1000, startedAt: 0, world: 2, ranks };
    const runs = [{ ...run, ras: { addresses: [`10.0.0.${rank}`] }, ...fields }];
    return { id: `gpu-${rank}`, runs, endedRuns: [], gpus: [], role: "agent", retired: null } as const;
  });
  return runningJobs(nodes, 1000);
}

async function post(jobs: ReturnType<typeof jobsOf>, responses: (RasFinding | Error)[], token = "secret") {
  const app = createApp({ token: "secret" });
  const asked: string[] = [];
  const ask = async (node: string) => {
    const ras = responses[asked.push(node) - 1] ?? behind;
    if (ras instanceof Error) throw ras;
    return { ras };
  };
  const cluster = { jobTracker: { snapshot: () => ({ running: () => jobs }) } };
  addRasRoute(app, { ask }, cluster as never, () => ({ job: owner }) as never);
  const headers = { host: "127.0.0.1", authorization: `Bearer ${token}` };
  const response = await app.request("http://127.0.0.1/v1/jobs/7/nccl-ras", { method: "POST", headers });
  return { status: response.status, text: await response.text(), asked: asked.length };
}

it("queries a hung job without its owner's consent, and tries another node after a failure", async () => {
  expect(await post(jobsOf(), [{ state: "failed" }])).toEqual({
    status: 200,
    text: expect.stringContaining("rank 1 on gpu-1 has not entered the collective"),
    asked: 2,
  });
});

it.each([
  ["not suspected of a hang", jobsOf(() => load("full"))],
  ["not suspected of a hang", new Map()],
  ["may still be starting", jobsOf((rank) => load(rank === 0 ? "idle" : "full"))],
  ["has ncclRas and jobStacks enabled", jobsOf(undefined, { ras: undefined })],
])("asks no agent if it refuses with: %s", async (reason, jobs) => {
  expect(await post(jobs, [])).toEqual({ status: 409, text: expect.stringContaining(reason), asked: 0 });
});

it("asks no agent without a valid token", async () => {
  expect(await post(jobsOf(), [], "wrong")).toMatchObject({ status: 403, asked: 0 });
});

it("states why each node returned no report", async () => {
  const { status, text } = await post(jobsOf(), [
    { state: "old_version" },
    new MeshError("No response.", { code: "NO_ANSWER" }),
  ]);
  expect([status, text]).toEqual([409, expect.stringMatching(/gpu-0: .*before 2\.29.* gpu-1: No response/)]);
});

it("sends an automatic query only to one node of a hung job that consents", () => {
  const requests = (change: Parameters<typeof jobsOf>[0]) =>
    planStackRequests(jobsOf(change).values(), new Map(), 0).requests;
  expect(requests(() => ({ allowsRas: true }))).toEqual([
    { node: "gpu-0", question: { type: "query_ras", job: owner, isExplicit: false } },
  ]);
  expect(requests(() => ({}))).toEqual([]);
  expect(requests((rank) => ({ allowsRas: true, ...load(rank === 0 ? "weak" : "full") }))).toEqual([]);
});
