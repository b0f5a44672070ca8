import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import { TrainingRun } from "@ringrift/local/training-run";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { nextInterval, readUsage } from "../harness/cluster/usage-reads.ts";
import { type Slurm, startSlurm } from "../harness/services/slurm.ts";

const gpus = 4;
const [training, shared, drained] = ["agent-1", "agent-2", "agent-3"] as const;
const directory = mkdtempSync(join(tmpdir(), "ringrift-usage-"));
const run = new TrainingRun(gpus);
let slurm: Slurm;
let cluster: Cluster;
let server: Member;

beforeAll(async () => {
  slurm = await startSlurm(directory, [training, shared, drained], { gpus, isShared: true });
  const submit = (...args: string[]): Promise<string> =>
    slurm.ask("sbatch", "--output=/dev/null", "--wrap=sleep 1000", ...args);
  await submit(`--nodelist=${training}`, "--gres=gpu:4", "--job-name=train");
  await slurm.ask("salloc", "--no-shell", `--nodelist=${shared}`, "--gpus=1", "--job-name=forgotten");
  await submit(`--nodelist=${shared}`, "--gres=gpu:1", "--array=1-2");
  await slurm.ask("scontrol", "update", `nodename=${drained}`, "state=drain", "reason=fans");
  cluster = await startCluster({
    servers: 1,
    agents: 3,
    serverEnv: slurm.env,
    // The allocations are real. The GPUs and the ranks of job 1 are simulated.
    hostOf: (name, root) =>
      new TrainingHost(root, {
        name,
        gpus,
        freeGpus: name === training ? 0 : gpus,
        jobs: [{ id: 1, name: "train", run }],
      }),
  });
  server = cluster.servers[0] as Member;
});
afterAll(async () => {
  slurm?.controller.process.kill("SIGCONT");
  await slurm?.endJobs();
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

it("held GPUs without a process are idle, and a drained node is unavailable", async () => {
  await expect
    .poll(() => nextInterval(server, "node"))
    .toEqual({ [training]: { inUse: 4 }, [shared]: { idle: 3, free: 1 }, [drained]: { unavailable: 4 } });
});

it("an idle salloc and each array task are charged separately", async () => {
  const { rows } = await readUsage(server, "by=job");
  const idle = rows.filter(({ hours }) => hours.idle > 0).map(({ job }) => job?.arrayId ?? job?.name);
  expect(idle.sort()).toEqual(["3_1", "3_2", "forgotten"]);
  expect((await readUsage(server, "job=3_1")).rows).toMatchObject([{ job: { id: "4", user: "root" } }]);
});

it("a hung job is counted from its last progress", async () => {
  run.holdUp(2);
  const stalledAt = Date.now() / 1000;
  await expect
    .poll(async () => (await readUsage(server, "job=1")).total?.hours.hung, {
      interval: 1000,
      timeout: 150_000,
    })
    .toBeGreaterThan(0);
  const { to, total } = await readUsage(server, "job=1");
  const hungSeconds = ((total?.hours.hung ?? 0) * 3600) / gpus;
  expect(to - stalledAt).toBeGreaterThan(20);
  expect(Math.abs(hungSeconds - (to - stalledAt))).toBeLessThan(10);
});

it("GPUs without a process are unknown, not free, while slurmctld is stopped", async () => {
  slurm.controller.process.kill("SIGSTOP");
  await expect.poll(async () => (await nextInterval(server, "node"))[shared]).toEqual({ unknown: 4 });
  expect((await readUsage(server)).notes.map(({ code }) => code)).toContain("scheduler_failed");
  slurm.controller.process.kill("SIGCONT");
  await expect.poll(async () => (await nextInterval(server, "node"))[shared]).toEqual({ idle: 3, free: 1 });
});
