import { mkdirSync, mkdtempSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { PastJob } from "@ringrift/protocol";
import { pastJobListSchema } from "@ringrift/protocol/internal";
import { freePort } from "../cluster/cluster.ts";
import { killLeftovers, startCommand, startProgram, waitFor } from "../cluster/program.ts";
import { condaPrograms } from "../services/conda.ts";
import { type Slurm, startSlurm } from "../services/slurm.ts";
import { startDriver } from "./simulated-driver.ts";

const script = fileURLToPath(new URL("fail.py", import.meta.url));
const gpuCount = 64;

/** Real Slurm, PyTorch 2, a server and the agent `gpu-1`. Each rank gets a simulated GPU of its own. */
export interface FailureCluster {
  readonly directory: string;
  readonly server: string;
  readonly slurm: Slurm;
  /** A shell command that runs three ranks of `fail.py`. */
  torchrun(failure: string, ...options: string[]): Promise<string>;
  /** Returns the job ID. */
  sbatch(name: string, commands: string, ...options: string[]): Promise<string>;
  /** Waits for the first record of a job that satisfies the condition. */
  ended(name: string, isFinal?: (job: PastJob) => boolean): Promise<PastJob>;
  ringrift(...args: string[]): Promise<string>;
  stop(): Promise<void>;
}

/** @param checkSeconds The agent's `healthCheckInterval`. */
export async function startFailureCluster(checkSeconds: number = 5): Promise<FailureCluster> {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-failures-"));
  const at = (name: string): string => join(directory, name);
  for (const name of ["slurm", "work"]) mkdirSync(at(name));
  const slurm = await startSlurm(at("slurm"), ["n1", "n2", "n3", "n4"], { gpus: 1 });
  const cgroup = `/sys/fs/cgroup/memory/${basename(directory)}`;
  mkdirSync(cgroup);
  writeFileSync(`${cgroup}/memory.limit_in_bytes`, "200M");
  writeFileSync(`${cgroup}/memory.swappiness`, "0");

  const driver = startDriver(directory, gpuCount);
  // The OOM kill is real, and its lines go into the same file as the simulated Xid.
  const dmesg = startCommand("dmesg", ["--follow-new", "--notime"], {});
  dmesg.onLine((line) => /oom-kill|Killed process/.test(line) && driver.logKernel(line));

  const port = await freePort();
  const server = `http://127.0.0.1:${port}`;
  const common = { RINGRIFT_SERVERS: `ws://127.0.0.1:${port}/mesh`, RINGRIFT_DATA_DIR: at("data") };
  startProgram("health-server", ["--port", String(port)], { ...common, RINGRIFT_NODE_ID: "server-1" });
  startProgram("node-agent", [], {
    ...common,
    ...slurm.env,
    RINGRIFT_NODE_ID: "gpu-1",
    RINGRIFT_RUNS: at("runs"),
    RINGRIFT_AGENT_PORT: "0",
    ...driver.env,
    RINGRIFT_HEALTH_CHECK_INTERVAL: String(checkSeconds),
  });
  await waitFor("the agent", async () => (await fetch(`${server}/v1/nodes/gpu-1`)).ok || null);

  return {
    directory,
    server,
    slurm,
    torchrun: async (failure, ...options) =>
      [
        `env OMP_NUM_THREADS=1 GLOO_SOCKET_IFNAME=lo SMALL_CGROUP=${cgroup} ${condaPrograms("pytorch2")}/torchrun`,
        `--nproc-per-node=3 --master-port=${await freePort()}`,
        ...options,
        script,
        failure,
      ].join(" "),
    sbatch: async (name, commands, ...options) => {
      const given = ["--parsable", `--job-name=${name}`, "--gres=gpu:1", `--chdir=${at("work")}`, ...options];
      return (await slurm.ask("sbatch", ...given, `--wrap=${commands}`)).trim();
    },
    ended: (name, isFinal = () => true) =>
      waitFor(
        `the end of ${name}`,
        async () => {
          const response = await fetch(`${server}/v1/past-jobs?job=${name}`);
          return pastJobListSchema.parse(await response.json()).jobs.find(isFinal) ?? null;
        },
        undefined,
        900_000,
      ),
    ringrift: async (...args) => {
      const program = startProgram("cli", [...args, "--server", server], { COLUMNS: "200" });
      await program.exited;
      return program.output();
    },
    stop: async () => {
      driver.stop();
      await slurm.endJobs();
      await killLeftovers();
      rmdirSync(cgroup);
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
