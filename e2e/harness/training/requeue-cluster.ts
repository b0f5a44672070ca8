import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { jobRequeueAnswerSchema, type RequeueRecord } from "@ringrift/protocol/internal";
import { type Sink, startSink } from "../alerts/sink.ts";
import { type Member, startCluster } from "../cluster/cluster.ts";
import { hastyServer, mainOf, startCommand, startProgram, waitFor } from "../cluster/program.ts";
import { condaPrograms } from "../services/conda.ts";
import { type Slurm, startSlurm } from "../services/slurm.ts";
import type { SlurmVersion } from "../services/slurm-installation.ts";
import { startDriver } from "./simulated-driver.ts";

/** Change it to 300 to test the real grace period. */
export const graceSeconds = 40;
export const consent: readonly string[] = ["--requeue", "--open-mode=append", "--comment=ringrift:requeue=3"];
const nodes = ["n1", "n2", "n3", "n4", "n5"];

/** Real Slurm, servers with `requeue: act`, and 5 nodes. A node is a PID namespace with its own slurmd and agent. */
export interface RequeueCluster {
  readonly slurm: Slurm;
  readonly servers: readonly Member[];
  readonly owners: Sink;
  /** Submits two ranks of `resume.py`, with consent. */
  train(failure: string, ...options: string[]): Promise<string>;
  /** Submits `interrupted.py` as an unprivileged user. */
  submit(shellArguments: string, ...options: string[]): Promise<string>;
  field(job: string, name: string): Promise<string>;
  output(job: string): string;
  get<Body>(path: string): Promise<Body>;
  records(job: string): Promise<readonly RequeueRecord[]>;
  /** The servers' scontrol commands. */
  commands(): readonly string[];
  /** Kills the next server that gets to this moment, such as `after-update`. It starts again. */
  killAt(moment: string): { hasHappened(): boolean };
  cli(...args: string[]): Promise<string>;
  describe(): Promise<string>;
  stop(): Promise<void>;
}

export async function startRequeueCluster(
  version: SlurmVersion,
  serverCount: number = 1,
): Promise<RequeueCluster> {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-requeue-"));
  const at = (name: string): string => join(directory, name);
  for (const name of ["", "slurm", "bin", ...nodes.map((node) => `${node}/work`)]) {
    mkdirSync(at(name), { recursive: true });
    if (name !== "slurm") chmodSync(at(name), 0o1777);
  }
  for (const file of ["resume.py", "interrupted.py", "../../../clients/python/ringrift.py"])
    copyFileSync(new URL(file, import.meta.url), at(basename(file)));
  const namespaces = new Map(
    await Promise.all(nodes.map(async (node) => [node, await createNamespace()] as const)),
  );
  const launcher = (node: string): string[] => [
    "nsenter",
    `--pid=${namespaces.get(node)}/ns/pid_for_children`,
    `--mount=${namespaces.get(node)}/ns/mnt`,
  ];
  const slurm = await startSlurm(at("slurm"), nodes, {
    version,
    isShared: true,
    launcher,
    settings: { MinJobAge: 3600 },
  });
  const path = slurm.env.PATH ?? process.env.PATH;
  const files = {
    "rules.yaml": "requeue: act\n",
    commands: "",
    // Each agent has its own directory for status files.
    python: `#!/bin/sh\nRINGRIFT_RUNS=${directory}/$SLURMD_NODENAME/runs OMP_NUM_THREADS=1 GLOO_SOCKET_IFNAME=lo exec "$@"\n`,
    "bin/scontrol": `#!/bin/sh
crash() { for word in "$@"; do rm ${directory}/kill-$1-"$word" 2>/dev/null && kill -9 $PPID && exit; done; }
crash before "$@"
echo "$*" >> ${at("commands")}
PATH='${path}' scontrol "$@" || exit
crash after "$@"
exit 0
`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(at(name), text, { mode: 0o755 });
  const { servers, stop } = await startCluster({
    servers: serverCount,
    agents: 0,
    programs: () => hastyServer,
    serverEnv: {
      ...slurm.env,
      PATH: `${at("bin")}:${path}`,
      RINGRIFT_RULES_FILE: at("rules.yaml"),
      HASTY_UPTIME_SECONDS: "30",
      HASTY_GRACE_SECONDS: String(graceSeconds),
    },
  });
  const drivers = nodes.map((node) => {
    const driver = startDriver(at(node), 8, `${namespaces.get(node)}/root/proc`);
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
    return driver;
  });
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
    return (await slurm.ask("runuser", "-u", user, "--", ...command)).trim();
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
    train: (failure, ...options) =>
      sbatch("root", `srun ./python ${condaPrograms("pytorch2")}/python resume.py ${failure}`, [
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
    commands: () => readFileSync(at("commands"), "utf8").split("\n"),
    killAt: (moment) => {
      writeFileSync(at(`kill-${moment}`), "");
      return { hasHappened: () => !existsSync(at(`kill-${moment}`)) };
    },
    cli,
    describe: async () =>
      [
        await slurm.ask(
          "squeue",
          "--states=all",
          "--Format=JobArrayID,Name,State,RestartCnt,Reason,NodeList",
        ),
        await cli("events", "--limit", "200"),
        ...servers.map(({ program }) => program.output().slice(-2000)),
      ].join("\n"),
    stop: async () => {
      clearInterval(supervisor);
      for (const driver of drivers) driver.stop();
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
