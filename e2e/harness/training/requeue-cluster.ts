import { execFileSync } from "node:child_process";
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { jobRequeueAnswerSchema, type RequeueRecord } from "@ringrift/protocol/internal";
import { type Sink, startSink } from "../alerts/sink.ts";
import { type Member, startCluster } from "../cluster/cluster.ts";
import { hastyServer, mainOf, startCommand, startProgram, waitFor } from "../cluster/program.ts";
import { condaPrograms } from "../services/conda.ts";
import { type Slurm, startSlurm } from "../services/slurm.ts";
import type { SlurmVersion } from "../services/slurm-installation.ts";
import { addSiteUsers, administrator, siteSettings } from "../services/slurm-site.ts";
import { type ScontrolWrapper, wrapScontrol } from "./scontrol-wrapper.ts";
import { type SimulatedDriver, startDriver } from "./simulated-driver.ts";

/** Change it to 300 to test the real grace period. */
export const graceSeconds = 40;
export const consent: readonly string[] = ["--requeue", "--open-mode=append", "--comment=ringrift:requeue=3"];

export interface RequeueClusterOptions {
  readonly servers?: number;
  /** Adds slurmdbd and a rate limit, and runs the servers as an administrator who is not root. See `siteSettings`. */
  readonly isSite?: boolean;
  /** The nodes of further partitions, by name. They replace the default nodes, n1 to n5. */
  readonly partitions?: Readonly<Record<string, readonly string[]>>;
  /** Per node. A GPU is assigned to only one process, ever. */
  readonly gpus?: number;
  readonly graceSeconds?: number;
  /** Replaces the limit of 5 restarts in 10 minutes. */
  readonly clusterRestarts?: number;
  /** Further lines of the rules file. */
  readonly rules?: readonly string[];
}

/** Real Slurm, servers with `requeue: act`, and nodes. A node is a PID namespace with its own slurmd and agent. */
export interface RequeueCluster extends ScontrolWrapper {
  readonly slurm: Slurm;
  readonly servers: readonly Member[];
  readonly owners: Sink;
  /** The jobs' working directory. */
  readonly directory: string;
  readonly drivers: ReadonlyMap<string, SimulatedDriver>;
  /** @returns The job's ID. */
  sbatch(user: string, script: string, options: readonly string[]): Promise<string>;
  /** Submits two ranks of `resume.py`, with consent. */
  train(failure: string, ...options: string[]): Promise<string>;
  /** Submits `interrupted.py` as an unprivileged user. */
  submit(shellArguments: string, ...options: string[]): Promise<string>;
  field(job: string, name: string): Promise<string>;
  output(job: string): string;
  get<Body>(path: string): Promise<Body>;
  records(job: string): Promise<readonly RequeueRecord[]>;
  cli(...args: string[]): Promise<string>;
  describe(): Promise<string>;
  stop(): Promise<void>;
}

export async function startRequeueCluster(
  version: SlurmVersion,
  options: RequeueClusterOptions = {},
): Promise<RequeueCluster> {
  const { isSite = false, partitions, clusterRestarts } = options;
  const nodes = partitions === undefined ? ["n1", "n2", "n3", "n4", "n5"] : Object.values(partitions).flat();
  const directory = mkdtempSync(join(tmpdir(), "ringrift-requeue-"));
  const at = (name: string): string => join(directory, name);
  for (const name of ["", "slurm", "pytorch", ...nodes.map((node) => `${node}/work`)]) {
    mkdirSync(at(name), { recursive: true });
    if (name !== "slurm") chmodSync(at(name), 0o1777);
  }
  for (const file of ["resume.py", "interrupted.py", "plain.py", "../../../clients/python/ringrift.py"])
    copyFileSync(new URL(file, import.meta.url), at(basename(file)));
  const namespaces = new Map(
    await Promise.all(nodes.map(async (node) => [node, await createNamespace()] as const)),
  );
  const launcher = (node: string): string[] => [
    "nsenter",
    `--pid=${namespaces.get(node)}/ns/pid_for_children`,
    `--mount=${namespaces.get(node)}/ns/mnt`,
  ];
  // Only root can read the cache.
  const mount = ["mount", "--bind", "--read-only", dirname(condaPrograms("pytorch2")), at("pytorch")];
  for (const node of nodes) execFileSync("env", [...launcher(node), ...mount]);
  const slurm = await startSlurm(at("slurm"), nodes, {
    version,
    isShared: true,
    launcher,
    hasAccounting: isSite,
    settings: { MinJobAge: 3600, ...(isSite ? siteSettings(version) : {}) },
    lines: Object.entries(partitions ?? {}).map(([name, own]) => `PartitionName=${name} Nodes=${own.join()}`),
  });
  if (isSite) await addSiteUsers(slurm);
  const path = slurm.env.PATH ?? process.env.PATH ?? "";
  const scontrol = wrapScontrol(at("bin"), path);
  const files = {
    "rules.yaml": ["requeue: act", ...(options.rules ?? []), ""].join("\n"),
    // Each agent has its own directory for status files.
    python: `#!/bin/sh\nRINGRIFT_RUNS=${directory}/$SLURMD_NODENAME/runs OMP_NUM_THREADS=1 GLOO_SOCKET_IFNAME=lo exec "$@"\n`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(at(name), text, { mode: 0o755 });
  const { servers, stop } = await startCluster({
    servers: options.servers ?? 1,
    agents: 0,
    programs: () => hastyServer,
    serverEnv: {
      ...slurm.env,
      PATH: `${at("bin")}:${path}`,
      RINGRIFT_RULES_FILE: at("rules.yaml"),
      HASTY_UPTIME_SECONDS: "30",
      HASTY_GRACE_SECONDS: String(options.graceSeconds ?? graceSeconds),
      ...(isSite ? { HASTY_USER: administrator } : {}),
      ...(clusterRestarts === undefined ? {} : { HASTY_CLUSTER_RESTARTS: String(clusterRestarts) }),
    },
  });
  const drivers = new Map<string, SimulatedDriver>();
  for (const node of nodes) {
    const driver = startDriver(at(node), options.gpus ?? 8, `${namespaces.get(node)}/root/proc`);
    startCommand("env", [...launcher(node), process.execPath, mainOf("node-agent")], {
      ...slurm.env,
      ...driver.env,
      RINGRIFT_NODE_ID: node,
      RINGRIFT_SERVERS: servers.map(({ url }) => `${url.replace("http", "ws")}/mesh`).join(),
      RINGRIFT_DATA_DIR: at(`${node}/data`),
      RINGRIFT_RUNS: at(`${node}/runs`),
      RINGRIFT_AGENT_PORT: "0",
      RINGRIFT_HEALTH_CHECK_INTERVAL: "10",
    });
    drivers.set(node, driver);
  }
  const supervisor = setInterval(() => {
    for (const server of servers) if (server.program.process.signalCode !== null) server.start();
  }, 5000);
  const get = <Body>(route: string): Promise<Body> =>
    waitFor(route, async () => {
      const response = await fetch(`${(servers[0] as Member).url}/v1/${route}`);
      return response.ok ? ((await response.json()) as Body) : null;
    });
  const cli = async (...args: string[]): Promise<string> => {
    const program = startProgram("cli", [...args, "--server", servers.map(({ url }) => url).join()], {
      COLUMNS: "200",
    });
    await program.exited;
    return program.output();
  };
  const sbatch = async (user: string, script: string, options: readonly string[]): Promise<string> => {
    const command = [
      "sbatch",
      "--parsable",
      `--chdir=${directory}`,
      "--output=%j.out",
      ...options,
      `--wrap=${script}`,
    ];
    const output = await slurm.ask("runuser", "-u", user, "--", ...command);
    const [job] = /^\d+$/m.exec(output) ?? [];
    if (job === undefined) throw new Error(`Failed to submit a job: ${output}`);
    return job;
  };
  for (const node of nodes) await get(`nodes/${node}`);
  const owners = await startSink();
  await waitFor("the owner receiver", async () =>
    /saved/.exec(await cli("notify", "add", "owner-webhook", owners.url)),
  );
  return {
    slurm,
    servers,
    owners,
    directory,
    drivers,
    sbatch,
    train: (failure, ...options) =>
      sbatch("daemon", `srun ./python ${at("pytorch")}/bin/python resume.py ${failure}`, [
        ...consent,
        "--ntasks=2",
        ...options,
      ]),
    submit: (shellArguments, ...options) =>
      sbatch("daemon", `./python /usr/bin/python3 interrupted.py ${shellArguments}`, options),
    field: async (job, name) =>
      (
        await slurm.ask(
          "env",
          "SLURM_TIME_FORMAT=%s",
          "squeue",
          "-h",
          "--states=all",
          `--jobs=${job}`,
          `--Format=${name}`,
        )
      ).trim(),
    output: (job) => readFileSync(at(`${job}.out`), "utf8"),
    get,
    records: async (job) => jobRequeueAnswerSchema.parse(await get(`jobs/${job}/requeue`)).records,
    commands: scontrol.commands,
    killAt: scontrol.killAt,
    cli,
    describe: async () =>
      [
        await slurm.ask(
          "squeue",
          "--states=all",
          "--Format=JobArrayID,Name,State,RestartCnt,Reason,NodeList,Reservation",
        ),
        await slurm.ask("scontrol", "--oneliner", "show", "reservation"),
        ...scontrol.commands().filter((line) => /^(create|requeue|update|delete) /.test(line)),
        ...(slurm.controller.output().match(/.*RPC rate limit exceeded.*/g) ?? []).slice(-100),
        await cli("events", "--limit", "200"),
        ...servers.map(({ program }) => program.output().slice(-2000)),
      ].join("\n"),
    stop: async () => {
      clearInterval(supervisor);
      for (const driver of drivers.values()) driver.stop();
      owners.close();
      await stop();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** @returns The /proc directory of the process that holds it. Killing that process kills everything inside. */
async function createNamespace(): Promise<string> {
  const init = "echo ready; while :; do sleep 3600 & wait; done";
  const holder = startCommand(
    "unshare",
    ["--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-c", init],
    {},
  );
  await waitFor("a PID namespace", async () => /ready/.exec(holder.output()), holder.output);
  return `/proc/${holder.pid}`;
}
