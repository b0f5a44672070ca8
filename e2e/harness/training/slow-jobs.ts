import { mkdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { freePort } from "../cluster/cluster.ts";
import { todaysPrograms, waitFor } from "../cluster/program.ts";
import { startStackCluster } from "./stack-cluster.ts";

const script = join(import.meta.dirname, "slow.py");
const ranks = [0, 1, 2, 3] as const;
const jobsPerNode = 10;

export interface SlowJobPlan {
  readonly id: string;
  /** See `slow.py`. */
  readonly change: string;
  /** The rank that changes, if only one does. */
  readonly rank?: number;
  readonly throttle?: string;
  readonly isUnmodified?: boolean;
}

export interface SlowJobs {
  readonly server: string;
  nodeOf(job: SlowJobPlan, rank: number): `gpu-${number}`;
  setChanged(isChanged: boolean): void;
  stop(): Promise<void>;
}

/** Starts a server, agents, and DDP jobs with two ranks on each of two nodes. */
export async function startSlowJobs(
  jobs: readonly SlowJobPlan[],
  stepSeconds: number,
  settings: Readonly<Record<string, string>>,
): Promise<SlowJobs> {
  const cluster = await startStackCluster(todaysPrograms, 2 * Math.ceil(jobs.length / jobsPerNode), settings);
  const { directory, server } = cluster;
  const nodeOf: SlowJobs["nodeOf"] = (job, rank) =>
    `gpu-${1 + 2 * Math.floor(jobs.indexOf(job) / jobsPerNode) + Math.floor(rank / 2)}`;
  const read = ({ id }: SlowJobPlan, name: string): string => readFileSync(join(directory, id, name), "utf8");
  const cgroups: string[] = [];

  async function start(job: SlowJobPlan): Promise<void> {
    const env = {
      WORLD_SIZE: String(ranks.length),
      MASTER_ADDR: "127.0.0.1",
      MASTER_PORT: String(await freePort()),
      STEP_SECONDS: String(stepSeconds),
      RUNS: ranks.map((rank) => join(directory, nodeOf(job, rank))).join(":"),
      CGROUP: `/sys/fs/cgroup/cpu/${basename(directory)}-${job.id}`,
    };
    mkdirSync(env.CGROUP);
    cgroups.push(env.CGROUP);
    const args = [script, job.change, String(job.rank ?? -1)];
    if (job.isUnmodified)
      for (const rank of ranks)
        cluster.run(job.id, nodeOf(job, rank), "python3", args, { ...env, RANK: String(rank) });
    else cluster.run(job.id, nodeOf(job, 0), "python3", args, env);
    await waitFor(
      `the ranks of job ${job.id}`,
      async () => ranks.every((rank) => read(job, `pid.${rank}`) !== "") || null,
      () => read(job, "output"),
    );
  }

  function setChanged(isChanged: boolean): void {
    for (const { id } of jobs)
      if (isChanged) writeFileSync(join(directory, id, "changed"), "");
      else rmSync(join(directory, id, "changed"), { force: true });
    const gpus = jobs.flatMap((job) =>
      ranks.map((rank) => ({
        node: nodeOf(job, rank),
        pid: Number(read(job, `pid.${rank}`)),
        watts: 650,
        throttle: isChanged && rank === job.rank ? job.throttle : undefined,
      })),
    );
    for (const [node, own] of Map.groupBy(gpus, (gpu) => gpu.node)) cluster.setGpus(node, own);
  }

  async function stop(): Promise<void> {
    await cluster.stop();
    for (const cgroup of cgroups) {
      await waitFor("an empty cgroup", async () => readFileSync(join(cgroup, "tasks")).length === 0 || null);
      rmdirSync(cgroup);
    }
  }

  try {
    for (const job of jobs) await start(job);
    setChanged(false);
  } catch (error) {
    await stop();
    throw error;
  }
  return { server, nodeOf, setChanged, stop };
}
