import { TrainingHost } from "@ringrift/local/training-host";
import { TrainingRun } from "@ringrift/local/training-run";
import type { JobList, PastJobList } from "@ringrift/protocol";
import type { NodeDetail } from "@ringrift/protocol/internal";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram, todaysPrograms } from "../harness/cluster/program.ts";
import { unpackRelease } from "../harness/releases/released.ts";

const { programs: released, remove } = unpackRelease();
const timeout =
  "RuntimeError: [Rank 0] Watchdog caught collective operation timeout: WorkNCCL(SeqNum=8, OpType=ALLREDUCE, Timeout(ms)=600000) ran for 600027 milliseconds before timing out.";
const hosts = new Map<string, TrainingHost>();
let cluster: Cluster;
let [first, second, old] = [] as unknown as [Member, Member, Member];

/** Job 1 runs on agent-1 and agent-2, and job 2 on agent-3 and agent-4. server-3 is a released one. */
beforeAll(async () => {
  const runs = [new TrainingRun(16), new TrainingRun(16)];
  cluster = await startCluster({
    servers: 3,
    agents: 4,
    programs: (id) => (id === "server-3" ? released : todaysPrograms),
    hostOf: (id, folder) => {
      const index = Number(id.slice("agent-".length)) - 1;
      const job = {
        id: 1 + (index >> 1),
        name: "llama",
        firstRank: (index % 2) * 8,
        run: runs[index >> 1] as TrainingRun,
      };
      const host = new TrainingHost(folder, { name: id, jobs: [job] });
      hosts.set(id, host);
      return host;
    },
  });
  [first, second, old] = cluster.servers as [Member, Member, Member];
});
afterAll(async () => {
  await cluster.stop();
  remove();
});

const soon = <Value>(look: () => Promise<Value>) => expect.poll(look, { interval: 500, timeout: 120_000 });
const get = async <Answer>({ url }: Member, path: string): Promise<Answer> =>
  (await (await fetch(`${url}/v1/${path}`)).json()) as Answer;
const ended = async (server: Member, id: string): Promise<PastJobList["jobs"]> =>
  (await get<PastJobList>(server, "past-jobs")).jobs.filter((job) => job.id === id);

async function ringrift(programs: string, server: Member, ...args: string[]): Promise<string> {
  const program = startProgram("cli", [...args, "--server", server.url], { COLUMNS: "200" }, programs);
  await program.exited;
  return program.output();
}

it("shows a partial exit as a running job, and then one failed attempt on every server", async () => {
  const ranks = async (): Promise<unknown> =>
    (await get<JobList>(first, "jobs")).jobs.map(({ gpus, progress }) =>
      Math.min(gpus, progress?.ranks ?? 0),
    );
  await soon(ranks).toEqual([16, 16]);
  // Ranks are matched to their GPUs up to 5 s after the GPU check.
  for (const { id } of cluster.agents)
    await soon(async () =>
      (await get<NodeDetail>(first, `nodes/${id}`)).node.runs[0]?.ranks.filter(({ gpu }) => gpu !== null),
    ).toHaveLength(8);
  hosts.get("agent-2")?.begin("lost", [5]);
  await soon(async () => (await first.events()).map(({ name }) => name)).toContain("JOB_ENDED");
  expect((await first.events()).map(({ name }) => name)).not.toContain("JOB_OUTCOME");
  expect(await ringrift(todaysPrograms, first, "job", "1")).toContain("8 of 16 ranks exited");
  expect(await ended(first, "1")).toEqual([]);

  hosts.get("agent-1")?.crash(1, 0, timeout);
  const diagnosis = { verdict: "node", node: "agent-2", rank: 13 };
  await soon(() => ended(first, "1")).toMatchObject([{ failed: true, gpus: 16, diagnosis }]);
  await soon(() => ended(second, "1")).toEqual(await ended(first, "1"));
  await soon(() => ended(old, "1")).toMatchObject([{ failed: true, gpus: 16 }]);
  expect(await ringrift(todaysPrograms, first, "jobs")).toMatch(/job 1 .* failed/);
  expect(await ringrift(todaysPrograms, first, "job", "1")).toContain("--exclude=agent-2");
  expect(await ringrift(released, first, "job", "1")).toMatch(/job 1 \(llama\) failed/);
  expect(await ringrift(todaysPrograms, old, "job", "1")).toMatch(/job 1 \(llama\) failed/);
}, 300_000);

it("keeps the record across a rollback, and blames a node that died without a word", async () => {
  const before = await ended(second, "1");
  old.programs = todaysPrograms;
  await old.program.kill("SIGTERM");
  old.start();
  await soon(() => ended(old, "1")).toEqual(before);
  for (const programs of [released, todaysPrograms]) {
    await second.program.kill("SIGTERM");
    second.programs = programs;
    second.start();
    await soon(() => ended(second, "1")).toMatchObject([{ failed: true }]);
  }
  expect(await ended(second, "1")).toEqual(before);

  const isRunning = async (server: Member): Promise<boolean> =>
    (await get<JobList>(server, "jobs")).jobs.some(
      ({ id, progress }) => id === "2" && progress?.ranks === 16,
    );
  for (const server of cluster.servers) await soon(() => isRunning(server)).toBe(true);
  await cluster.agents[3]?.program.kill("SIGKILL");
  await soon(async () =>
    (await first.events()).filter(({ data }) => data.nodeId === "agent-4").map(({ name }) => name),
  ).toContain("NODE_DOWN");
  expect(await ended(first, "2")).toEqual([]);
  hosts.get("agent-3")?.crash(2, 0, timeout);
  await soon(() => ended(first, "2")).toMatchObject([
    { failed: true, diagnosis: { verdict: "node", node: "agent-4" } },
  ]);
  expect((await get<JobList>(first, "jobs")).jobs.map(({ id }) => id)).not.toContain("2");
}, 400_000);
