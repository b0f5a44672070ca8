import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { TrainingHost } from "@ringrift/local/training-host";
import { type Cluster, startCluster } from "../cluster/cluster.ts";
import { killLeftovers, todaysPrograms } from "../cluster/program.ts";
import { FaultProxy } from "../faults/fault-proxy.ts";
import { unpackRelease } from "../releases/released.ts";
import { startKubernetes } from "../services/kubernetes.ts";
import { startSlurm } from "../services/slurm.ts";

const warmUpMs = 30_000;
const windowMs = 10_000;
const windows = 7;

/** A large scheduler in which agent-1 is draining under a job. */
interface Site {
  readonly port: number;
  /** The servers' environment for reaching it through another port. */
  envFor(port: number): Promise<Record<string, string>>;
  /** Runs once per window. */
  change?(): Promise<unknown>;
  stop(): Promise<void>;
}

/** The bytes between a scheduler and 3 servers in successive 10 s windows, for this checkout and for the last release. */
export async function measureTraffic(scheduler: "slurm" | "kubernetes"): Promise<readonly number[][]> {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-traffic-"));
  const release = unpackRelease();
  const clusters: Cluster[] = [];
  let site: Site | undefined;
  try {
    site = await (scheduler === "slurm" ? slurmSite : kubernetesSite)(directory);
    return [await measure(site, todaysPrograms, clusters), await measure(site, release.programs, clusters)];
  } finally {
    await site?.stop();
    // This also kills the scheduler.
    for (const cluster of clusters) await cluster.stop();
    await killLeftovers();
    release.remove();
    rmSync(directory, { recursive: true, force: true });
  }
}

async function measure(site: Site, programs: string, clusters: Cluster[]): Promise<number[]> {
  const proxy = new FaultProxy(site.port);
  await proxy.listen();
  const cluster = await startCluster({
    servers: 3,
    agents: 2,
    serverEnv: await site.envFor(proxy.port),
    programs: () => programs,
    hostOf: (name, root) => {
      const host = new TrainingHost(root, { name, gpus: 4 });
      host.endJobs();
      return host;
    },
  });
  clusters.push(cluster);
  await sleep(warmUpMs);
  const bytes: number[] = [];
  for (let window = 0; window < windows; window += 1) {
    const before = proxy.bytes;
    await Promise.all([site.change?.(), sleep(windowMs)]);
    bytes.push(proxy.bytes - before);
  }
  const read = async (path: string): Promise<string> =>
    (await fetch(`${cluster.servers[0]?.url}/v1/${path}`)).text();
  const [drains, usage] = [await read("drains"), await read("usage")];
  for (const { program } of [...cluster.servers, ...cluster.agents]) await program.kill("SIGKILL");
  await proxy.close();
  // Failed queries would also cause little traffic.
  if (
    programs === todaysPrograms &&
    !(
      drains.includes('"jobs":1') &&
      usage.includes('"total":{"hours":{"unknown":0,') &&
      !usage.includes("no_scheduler")
    )
  )
    throw new Error(`The servers did not read all jobs: ${drains} ${usage}`);
  return bytes;
}

/** Slurm 24.11 with 50,000 pending jobs. In each window, 20 GPU jobs replace the previous ones. */
async function slurmSite(directory: string): Promise<Site> {
  const nodes = Array.from({ length: 6 }, (_, index) => `agent-${index + 1}`);
  const settings = { MaxJobCount: 100_000, MaxArraySize: 60_000, MessageTimeout: 100 };
  const slurm = await startSlurm(directory, nodes, { version: "24.11", gpus: 4, isShared: true, settings });
  const allocate = (...args: string[]): Promise<string> =>
    slurm.ask("salloc", "--no-shell", "--gres=gpu:1", ...args);
  await allocate("--nodelist=agent-1", "--job-name=holder");
  await slurm.ask("scontrol", "update", "nodename=agent-1", "state=drain", "reason=maintenance");
  const array = await slurm.ask(
    "sbatch",
    "--parsable",
    "--hold",
    "--gres=gpu:1",
    "--array=1-50000",
    "--wrap=true",
  );
  // Updating part of an array gives each task its own record, as separate submissions would have.
  await slurm.ask("scontrol", "update", `jobid=${array.trim()}_[2-50000]`, "timelimit=60");
  const config = readFileSync(join(directory, "slurm.conf"), "utf8");
  let running: string[] = [];
  return {
    port: Number(/SlurmctldPort=(\d+)/.exec(config)?.[1]),
    envFor: async (port) => {
      const file = join(directory, "proxied.conf");
      writeFileSync(file, config.replace(/SlurmctldPort=\d+/, `SlurmctldPort=${port}`));
      return { ...slurm.env, SLURM_CONF: file };
    },
    change: async () => {
      if (running.length > 0) await slurm.ask("scancel", ...running);
      const outputs = await Promise.all(Array.from({ length: 20 }, () => allocate()));
      running = outputs.flatMap((output) => /Granted job allocation (\d+)/.exec(output)?.[1] ?? []);
      if (running.length < 20) throw new Error(`Failed to start the jobs: ${outputs.join("")}`);
    },
    // The allocations have no processes.
    stop: async () => undefined,
  };
}

/** An API server with 2,000 pods of about 6 kB that do not change. */
async function kubernetesSite(directory: string): Promise<Site> {
  const { ask, url, writeKubeconfig, stop } = await startKubernetes(directory);
  for (const name of ["agent-1", "agent-2"])
    await ask("POST", "/api/v1/nodes", { metadata: { name }, spec: { unschedulable: name === "agent-1" } });
  const env = Array.from({ length: 50 }, (_, index) => ({
    name: `SETTING_${index}`,
    value: `value-${index}`,
  }));
  const createPod = (name: string, nodeName: string, limits: object): Promise<unknown> =>
    ask("POST", "/api/v1/namespaces/ringrift/pods", {
      metadata: { name },
      spec: { nodeName, containers: [{ name: "main", image: "none", env, resources: { limits } }] },
    });
  await createPod("holder", "agent-1", { "nvidia.com/gpu": 4 });
  for (let index = 1; index < 2000; index += 1)
    await createPod(`web-${index}`, `cpu-${index % 100}`, { cpu: 1 });
  return {
    port: Number(new URL(url).port),
    envFor: async (port) => {
      const file = join(directory, "kubeconfig");
      await writeKubeconfig(file, "ringrift-recovery", `https://127.0.0.1:${port}`);
      return { KUBECONFIG: file, PATH: directory };
    },
    stop,
  };
}
