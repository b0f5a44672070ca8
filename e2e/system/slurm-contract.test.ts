import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NodeRef, SchedulerConnection } from "@ringrift/scheduler/internal";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { killLeftovers } from "../harness/cluster/program.ts";
import {
  connectForTest,
  contractNodes,
  schedulerContract,
} from "../harness/schedulers/scheduler-contract.ts";
import { type Slurm, startSlurm } from "../harness/services/slurm.ts";
import type { SlurmVersion } from "../harness/services/slurm-installation.ts";

const versions = (process.env.SLURM_VERSIONS ?? "22.05,24.11").split(",") as SlurmVersion[];
const patient = { timeout: 60_000, interval: 250 };
let slurm: Slurm;

const connect = (ids = contractNodes, env = {}): Promise<SchedulerConnection> =>
  connectForTest({ PATH: process.env.PATH, ...slurm.env, ...env }, ids);
const setDrained = (node: string, isDrained: boolean): Promise<string> =>
  slurm.ask(
    "scontrol",
    "update",
    `nodename=${node}`,
    ...(isDrained ? ["state=drain", "reason=maintenance"] : ["state=undrain"]),
  );

async function allocate(...args: string[]): Promise<string> {
  const output = await slurm.ask("salloc", "--no-shell", ...args);
  return /Granted job allocation (\d+)/.exec(output)?.[1] ?? expect.fail(output);
}

/** For each node, GPUs by job ID. Null if incomplete. */
async function held(connection?: SchedulerConnection): Promise<unknown[]> {
  const allocations = await (connection ?? (await connect())).allocations(contractNodes);
  return [...allocations.nodes.values()].map(({ jobs, isComplete }) =>
    isComplete ? Object.fromEntries(jobs.map(({ job, gpus }) => [job.id, gpus])) : null,
  );
}

describe.each(versions)("Slurm %s", (version) => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-contract-"));
  beforeAll(async () => {
    chmodSync(directory, 0o755);
    slurm = await startSlurm(directory, contractNodes, {
      version,
      gpus: 4,
      isShared: true,
      settings: {
        PrivateData: "jobs",
        RebootProgram: "/bin/true",
        SchedulerParameters: "bf_interval=1,batch_sched_delay=0",
      },
    });
  });
  afterEach(() => slurm.endJobs());
  afterAll(async () => {
    await killLeftovers();
    rmSync(directory, { recursive: true, force: true });
  });

  schedulerContract({
    connect,
    startJob: (node, gpus) => allocate(`--nodelist=${node}`, `--gres=gpu:${gpus}`),
    pauseJob: async (id) => expect(await slurm.ask("scontrol", "suspend", id)).toBe(""),
    endJobs: () => slurm.endJobs(),
    setDrained,
  });

  it("reports a drain that Slurm will end by itself, and removes its timer", async () => {
    const { inventory } = await connect();
    const read = async (): Promise<NodeRef> => (await inventory.read("n1")) ?? expect.fail();
    onTestFinished(async () => void (await setDrained("n1", false)));
    if (version !== "22.05") {
      await slurm.ask("scontrol", "update", "nodename=n1", "state=drain", "reason=later", "resumeafter=600");
      expect((await read()).resumesAfter).toBe("timer");
      await inventory.drain(await read(), { alert: null, by: "ops", reason: "hold" });
      expect((await read()).resumesAfter).toBeUndefined();
      await setDrained("n1", false);
    }
    await allocate("--nodelist=n1");
    await slurm.ask("scontrol", "reboot", "asap", "n1");
    const { resumesAfter } = await read();
    await slurm.ask("scontrol", "cancel_reboot", "n1");
    expect(resumesAfter).toBe("reboot");
  });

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

  it("a job that uses all CPUs is not exclusive, and its name is complete", async () => {
    const name = `a|b ${"c".repeat(80)}`;
    await allocate("--nodelist=n1", "--cpus-per-task=4", "--gres=gpu:1", `--job-name=${name}`);
    const { nodes } = await (await connect()).allocations(["n1"]);
    expect(nodes.get("n1")?.jobs).toMatchObject([{ gpus: 1, job: { name, user: "root" } }]);
  });

  it("follows array tasks, and one that restarts on another node between two samples", async () => {
    const connection = await connect();
    await held(connection);
    const options = ["--parsable", "--array=1-2", "--nodelist=n1", "--gres=gpu:1", "--output=/dev/null"];
    const last = Number(await slurm.ask("sbatch", ...options, "--wrap=sleep 300"));
    const first = last + 1;
    await expect.poll(() => held(connection), patient).toEqual([{ [first]: 1, [last]: 1 }, {}]);
    const state = (): Promise<string> =>
      slurm.ask("squeue", "--noheader", `--jobs=${last}_1`, "--format=%T %N");
    await slurm.ask("scontrol", "requeue", `${last}_1`);
    await expect.poll(state, patient).toContain("PENDING");
    await slurm.ask("scontrol", "update", `jobid=${last}_1`, "reqnodelist=n2", "starttime=now");
    await expect.poll(state, patient).toContain("RUNNING n2");
    await expect
      .poll(() => held(connection), { ...patient, timeout: 8000 })
      .toEqual([{ [last]: 1 }, { [first]: 1 }]);
  });

  it("a node with a job that PrivateData hides is neither free nor empty", async () => {
    const job = await allocate("--nodelist=n1", "--gres=gpu:1");
    await setDrained("n1", true);
    onTestFinished(async () => void (await setDrained("n1", false)));
    const wrappers = join(directory, "unprivileged");
    mkdirSync(wrappers);
    for (const command of ["scontrol", "squeue"]) {
      const script = `#!/bin/sh\nPATH='${slurm.env.PATH ?? process.env.PATH}'\nexec setpriv --reuid=65534 ${command} "$@"`;
      writeFileSync(join(wrappers, command), script, { mode: 0o755 });
    }
    const connection = await connect(contractNodes, { PATH: wrappers });
    expect(await held(connection)).toEqual([null, {}]);
    expect((await connection.inventory.read("n1"))?.drain?.jobs).toBeNull();
    await slurm.ask("scontrol", "suspend", job);
    expect((await connection.inventory.read("n1"))?.drain?.jobs).toBeNull();
  });
});
