import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createAllocationReader } from "@ringrift/recovery/internal";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { killLeftovers } from "../harness/cluster/program.ts";
import { type Slurm, startSlurm } from "../harness/services/slurm.ts";

const nodes = ["n1", "n2"];
const directory = mkdtempSync(join(tmpdir(), "ringrift-allocations-"));
let slurm: Slurm;

beforeAll(async () => {
  chmodSync(directory, 0o755);
  slurm = await startSlurm(directory, nodes, {
    gpus: 4,
    isShared: true,
    settings: { PrivateData: "jobs", SchedulerParameters: "bf_interval=1" },
  });
});
afterEach(() => slurm.endJobs());
afterAll(async () => {
  await killLeftovers();
  rmSync(directory, { recursive: true, force: true });
});

async function allocate(...args: string[]): Promise<string> {
  const output = await slurm.ask("salloc", "--no-shell", ...args);
  return /Granted job allocation (\d+)/.exec(output)?.[1] ?? expect.fail(output);
}

/** For each node, GPUs by job ID. Null if incomplete. */
async function held(path = process.env.PATH): Promise<unknown[]> {
  const allocations = await createAllocationReader({ ...slurm.env, PATH: path })(nodes);
  return [...allocations.nodes.values()].map(({ jobs, isComplete }) =>
    isComplete ? Object.fromEntries(jobs.map(({ job, gpus }) => [job.id, gpus])) : null,
  );
}

it("counts GPUs however they were requested, and ignores pending and CPU jobs", async () => {
  const perNode = await allocate("--nodes=2", "--gpus-per-node=1");
  const perJob = await allocate("--nodelist=n1", "--gpus=2");
  await allocate("--nodelist=n2");
  await slurm.ask("sbatch", "--hold", "--gres=gpu:4", "--wrap=true");
  expect(await held()).toEqual([{ [perNode]: 1, [perJob]: 2 }, { [perNode]: 1 }]);
});

it("an exclusive job holds all GPUs, and a suspended job in a hidden partition keeps its own", async () => {
  await slurm.ask("scontrol", "create", "PartitionName=secret", "Nodes=n2", "Hidden=YES");
  const exclusive = await allocate("--nodelist=n1", "--exclusive");
  const suspended = await allocate("--partition=secret", "--gres=gpu:3");
  expect(await slurm.ask("scontrol", "suspend", suspended)).toBe("");
  expect(await held()).toEqual([{ [exclusive]: 4 }, { [suspended]: 3 }]);
});

it("each component of a heterogeneous job has its own ID", async () => {
  const id = Number(await allocate("--nodelist=n1", "--gres=gpu:1", ":", "--nodelist=n2", "--gres=gpu:2"));
  expect(await held()).toEqual([{ [id]: 1 }, { [id + 1]: 2 }]);
});

it("a name or comment that imitates another job changes nothing", async () => {
  const other = await allocate("--nodelist=n1", "--gres=gpu:1");
  const line = await slurm.ask("scontrol", "-d", "-o", "show", "job", other);
  const text = `x JobState=PENDING\n${line.slice(0, 950).replaceAll("gpu:1", "gpu:4")}`;
  const own = await allocate("--nodelist=n2", "--gres=gpu:2", `--job-name=${text}`, `--comment=${text}`);
  const next = await allocate("--nodelist=n2", "--gres=gpu:1");
  expect(await held()).toEqual([{ [other]: 1 }, { [own]: 2, [next]: 1 }]);
});

it("a node is incomplete if PrivateData hides its jobs from the server's user", async () => {
  await allocate("--nodelist=n1", "--gres=gpu:1");
  for (const command of ["scontrol", "squeue"]) {
    const script = `#!/bin/sh\nexec setpriv --reuid=65534 /usr/bin/${command} "$@"`;
    writeFileSync(join(directory, command), script, { mode: 0o755 });
  }
  expect(await held(`${directory}:${process.env.PATH}`)).toEqual([null, {}]);
});
