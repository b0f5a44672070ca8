import { globSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import type { JobDetail, NodeRank } from "@ringrift/protocol";
import { jobStacksSchema, type NodeDetail } from "@ringrift/protocol/internal";
import { afterAll, beforeAll, expect, it } from "vitest";
import { buildHastyPrograms } from "../harness/cluster/hasty-programs.ts";
import { waitFor } from "../harness/cluster/program.ts";
import { type StackCluster, startStackCluster } from "../harness/training/stack-cluster.ts";

const gpusAloneSeconds = 30;
const hasty = await buildHastyPrograms({
  "packages/job-watch/src/ranks/gpu-load.ts": { learningSeconds: 15 },
  "packages/jobs/src/runs/motion-by-gpus.ts": { gpusAloneSeconds },
});
afterAll(hasty.remove);
let cluster: StackCluster;
let healthyPids: readonly number[];

beforeAll(async () => {
  cluster = await startStackCluster(hasty.programs);
  healthyPids = await cluster.torchrun("100", ["gpu-2"], 2, "healthy", "--instrumented");
}, 300_000);
afterAll(() => cluster.stop());

const get = async (path: string): Promise<string> => await (await fetch(cluster.server + path)).text();
const notificationOf = (job: string): Promise<string> =>
  waitFor(
    `a notification of job ${job}`,
    async () => cluster.receiver.calls.find(({ text }) => text.includes(`job ${job} `))?.text ?? null,
  );

it("names a deadlocked rank across nodes in the first notification", async () => {
  await cluster.torchrun("200", ["gpu-1", "gpu-2"], 2, "deadlock", "--instrumented");
  expect(cluster.pySpyCalls()).toEqual([]);
  expect(await notificationOf("200")).toMatch(
    /job 200 is stuck: rank 1 on gpu-1 is stalled outside communication/i,
  );
  expect(await cluster.ringrift("job", "200")).toMatch(
    /rank 1 is stalled outside communication[\s\S]*job 200 --stacks/,
  );
}, 400_000);

it("names the rank of an unmodified job only if it is stalled outside communication", async () => {
  const expected = {
    deadlock: "1 is stalled outside communication",
    loader: "1 is blocked in the data loader",
    barrier: null,
    "wrong-group": null,
    pipeline: null,
    saving: null,
  };
  const pids: number[] = [];
  for (const name of Object.keys(expected))
    pids.push(...(await cluster.torchrun(jobOf(name), ["gpu-1"], 3, name)));
  function jobOf(name: string): string {
    return String(301 + Object.keys(expected).indexOf(name));
  }
  const setWatts = (watts: number): void =>
    cluster.setGpus(
      "gpu-1",
      pids.map((pid) => ({ pid, watts })),
    );
  const sampled = (): readonly number[] =>
    pids.filter((pid) => cluster.pySpyCalls().some((call) => call.endsWith(` ${pid}`)));
  const waitForRanks = (what: string, isReady: (rank: NodeRank) => boolean): Promise<boolean> =>
    waitFor(what, async () => {
      const { node } = JSON.parse(await get("/v1/nodes/gpu-1")) as NodeDetail;
      const ready = node.runs.flatMap(({ ranks }) => ranks).filter(isReady);
      return pids.every((pid) => ready.some((rank) => rank.pid === pid)) || null;
    });
  // The agent learns the usual power first. All GPUs then look alike, so only the stacks can name a rank.
  setWatts(650);
  await waitForRanks("the usual power", ({ load }) => load?.usualWatts === 650);
  const droppedAt = performance.now();
  setWatts(130);
  await waitFor("the first sample", async () => sampled().length > 0 || null);
  expect(performance.now() - droppedAt).toBeGreaterThan(gpusAloneSeconds * 1000);
  await waitFor("the samples", async () => sampled().length === pids.length || null);
  await waitForRanks("the stacks", ({ stack }) => stack !== undefined && stack.state !== "unsampled");

  const found: Record<string, string | null> = {};
  for (const name of Object.keys(expected)) {
    const { progress } = (JSON.parse(await get(`/v1/jobs/${jobOf(name)}`)) as JobDetail).job;
    expect(progress?.motion).toBe("may_be_stuck");
    found[name] = progress?.heldUpBy ? `${progress.heldUpBy.rank} ${progress.heldUpBy.why}` : null;
  }
  expect(found).toEqual(expected);
  await expect
    .poll(() => get("/v1/alerts"), { interval: 500 })
    .toContain("the 3 ranks have 3 different stacks");
}, 1_200_000);

it("shows grouped stacks and loader workers on request, and keeps no frames", async () => {
  expect(await cluster.ringrift("job", "200", "--stacks")).toMatch(
    /rank 1 on gpu-1 \(PID \d+\)\n {2}CANARY_lock_twice \(hang\.py:\d+\)[\s\S]*\nranks 0, 2-3 on gpu-1, gpu-2\n/,
  );
  const { groups } = jobStacksSchema.parse(
    JSON.parse(await cluster.ringrift("job", "302", "--stacks", "--json")),
  );
  expect(groups.find(({ frames }) => frames[0]?.function === "CANARY_read_shard")?.processes).toMatchObject([
    { rank: 1, isWorker: true },
  ]);
  expect(await cluster.ringrift("audit")).toContain("Capture stacks of job 302");

  const files = globSync(join(cluster.directory, "data/**")).filter((path) => statSync(path).isFile());
  const kept = [
    ...files.map((path) => readFileSync(path, "latin1")),
    ...cluster.programs.map((program) => program.output()),
    ...cluster.receiver.calls.map(({ text }) => text),
    ...(await Promise.all(
      ["/v1/events", "/v1/alerts", "/v1/nodes/gpu-1", "/v1/jobs/302", "/v1/audit"].map(get),
    )),
  ];
  expect(files.length).toBeGreaterThan(0);
  expect(kept.filter((text) => text.includes("CANARY"))).toEqual([]);
}, 120_000);

it("never samples a healthy job, pauses a process or reads its variables", async () => {
  expect(JSON.parse(await get("/v1/jobs/100"))).toMatchObject({ job: { progress: { motion: "moving" } } });
  for (const call of cluster.pySpyCalls()) {
    expect(call).toMatch(/^dump --nonblocking --json --full-filenames --pid \d+$/);
    expect(healthyPids).not.toContain(Number(call.split(" ").at(-1)));
  }
});
