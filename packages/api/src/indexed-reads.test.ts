import { lostGpu, member, start } from "@ringrift/cluster-state/test-kit";
import { createEndpoints, createLoopWatchdog } from "@ringrift/endpoints";
import { HealthCheckResult, type NodeJob, type NodeList, type NodeReport } from "@ringrift/protocol";
import type { SearchResults } from "@ringrift/protocol/internal";
import { expect, it, vi } from "vitest";
import { createHost } from "./host.test.kit.ts";
import { addLiveRoute } from "./live/live-route.ts";
import { addReadingRoutes } from "./routes.ts";

const job = (id: number, gpus = 1, fields: Partial<NodeJob> = {}): NodeJob => ({
  ...{ kind: "slurm", id: String(id), name: `train-${id}`, user: "ada", startedAt: 0, omittedProcesses: 0 },
  processes: Array.from({ length: gpus }, (_, pid) => ({ pid, gpu: `${pid}`, memoryBytes: 1, command: "" })),
  ...fields,
});

/** 40 nodes in racks of 4. Job 100 + N runs on n(2N) and n(2N + 1). */
function setUp() {
  const ids = Array.from({ length: 40 }, (_, index) => `n${index}`);
  const host = createHost({ members: ids.map((id) => member(id)) });
  const report = (index: number, fields: Partial<NodeReport> = {}): void =>
    host.report(`n${index}`, {
      labels: { rack: `r${index >> 2}` },
      jobs: [job(100 + (index >> 1))],
      ...fields,
    });
  for (const index of ids.keys()) report(index);
  host.at(1);
  const app = createEndpoints({
    health: () => new HealthCheckResult({ status: "healthy", timestamp: start }),
    gates: () => [],
    metrics: async () => ({ contentType: "text/plain", blocks: [] }),
    status: () => host.overview.status(),
    beat: createLoopWatchdog(() => 0, 1000),
    onError: (error) => expect.unreachable(String(error)),
  });
  addReadingRoutes(app, host.overview);
  addLiveRoute(app, host.overview);
  const get = async <Body>(path: string): Promise<Body> => (await (await app.request(path)).json()) as Body;
  return {
    ...host,
    report,
    app,
    get,
    rack: async (name: string) =>
      (await get<NodeList>(`/v1/nodes?label=rack=${name}`)).nodes.map(({ id }) => id),
    search: async (term: string) =>
      (await get<SearchResults>(`/v1/live/search?q=${term}`)).hits.map(({ text }) => text),
  };
}

it.each([
  ["/v1/nodes/n7", 1],
  ["/v1/nodes?label=rack=r1", 4],
  ["/v1/gpus.csv?label=rack=r1", 4],
  ["/v1/jobs/103", 2],
  ["/v1/jobs/train-103", 2],
  ["/v1/jobs/unknown", 0],
  ["/v1/live/nodes/n7", 2],
  ["/v1/live/search?q=train-103", 2],
  ["/v1/past-jobs?job=103", 0],
  ["/v1/daemons", 0],
  ["/v1/pipeline", 0],
])("%s reads %i nodes, also after a report", async (path, count) => {
  const { app, overview, at, report } = setUp();
  await (await app.request(path)).text();
  report(30);
  at(2);
  const [all, one] = [
    vi.spyOn(overview.orchestrator, "getNodes"),
    vi.spyOn(overview.orchestrator, "getNodeHealth"),
  ];
  expect((await app.request(path)).status).toBe(path.endsWith("unknown") ? 404 : 200);
  expect(all).not.toHaveBeenCalled();
  expect(new Set(one.mock.calls.flat()).size).toBe(count);
});

it("selects a rack by the current labels and nodes", async () => {
  const { overview, report, rack } = setUp();
  expect(await rack("r2")).toEqual(["n8", "n9", "n10", "n11"]);
  report(0, { labels: { rack: "r2" } });
  expect(await rack("r2")).toEqual(["n0", "n8", "n9", "n10", "n11"]);
  overview.orchestrator.forget(["n9"]);
  expect(await rack("r2")).toEqual(["n0", "n8", "n10", "n11"]);
  report(1, { labels: {} });
  await rack("r2");
  overview.orchestrator.topology.applyScheduler("slurm", new Map([["n1", { rack: "r2" }]]), () => true);
  expect(await rack("r2")).toEqual(["n0", "n1", "n8", "n10", "n11"]);
});

it("includes a failure in the totals before the next evaluation", async () => {
  const { get, report } = setUp();
  report(39, { state: "unhealthy" });
  expect((await get<NodeList>("/v1/nodes?label=rack=r1")).summary.byState).toMatchObject({
    healthy: 39,
    unhealthy: 1,
  });
});

it("follows a job that moves, is renamed and ends", () => {
  const { overview, report } = setUp();
  const nodesOf = (name: string) => overview.job(name)?.job.nodes.map(({ node }) => node);
  report(6, { jobs: [] });
  report(10, { jobs: [job(103)] });
  expect(nodesOf("103")).toEqual(["n7", "n10"]);
  for (const index of [7, 10]) report(index, { jobs: [job(103, 1, { name: "Final" })] });
  expect([nodesOf("Final"), nodesOf("final"), nodesOf("train-103")]).toEqual([
    ["n7", "n10"],
    undefined,
    undefined,
  ]);
  report(7, { jobs: [] });
  overview.orchestrator.forget(["n10"]);
  expect(overview.orchestrator.jobs.get("103")).toBeUndefined();
});

it("lists search results in the order of the job list, after exact matches", async () => {
  const { overview, report, at, search } = setUp();
  report(30, { jobs: [job(115, 8)] });
  report(39, { state: "unhealthy", faults: [lostGpu] });
  report(37, { jobs: [job(500, 1, { name: "train" })] });
  at(2);
  const listed = overview
    .jobs()
    .jobs.toArray()
    .map(({ id }) => `job ${id}`);
  expect(listed.slice(0, 3)).toEqual(["job 119", "job 115", "job 100"]);
  expect(await search("train")).toEqual(["job 500", ...listed.slice(0, 7)]);
});

it("does not find the jobs or users of a retired node", async () => {
  const { overview, report, search } = setUp();
  report(0, { jobs: [job(500, 1, { user: "grace", name: "grace-1" })] });
  expect(await search("grace")).toEqual(["user grace", "job 500"]);
  overview.orchestrator.retire("n0", "");
  expect(await search("grace")).toEqual([]);
});
