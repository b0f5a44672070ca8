import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePort } from "../cluster/cluster.ts";
import { type Program, startCommand, waitFor } from "../cluster/program.ts";
import { accountingSettings, startAccounting } from "./slurm-accounting.ts";
import { installSlurm, type SlurmVersion } from "./slurm-installation.ts";

/** A Slurm on this machine, without systemd and cgroups. */
export interface Slurm {
  /** What its commands need to know. */
  readonly env: Readonly<Record<string, string>>;
  readonly controller: Program;
  /** Starts a job that sleeps, unless a program is given, and returns its id and process. */
  startJob(
    name: string,
    program?: string,
    node?: string,
  ): Promise<{ readonly id: string; readonly pid: number }>;
  /** What a command of Slurm prints. */
  ask(command: string, ...args: string[]): Promise<string>;
  /** Starts the slurmd of a node again, as its reboot does, and with so many of its GPUs. */
  boot(node: string, gpus: number): Promise<void>;
  /** Ends all jobs: their processes would outlive Slurm. */
  endJobs(): Promise<void>;
}

export interface SlurmOptions {
  /** By default, the system's. */
  readonly version?: SlurmVersion;
  /** Of each node. */
  readonly gpus?: number;
  /** Lets up to 4 jobs share each node. */
  readonly isShared?: boolean;
  /** As at a site: slurmctld runs as the user `slurm`, and slurmdbd with MariaDB knows the roles. */
  readonly hasAccounting?: boolean;
  /** Defines cloud nodes with power saving. The suspend and resume programs do nothing. */
  readonly isCloud?: boolean;
  /** Further lines of slurm.conf, such as nodes without a slurmd. */
  readonly lines?: readonly string[];
  /** A command prefix for the first start of a node's slurmd. */
  readonly launcher?: (node: string) => readonly string[];
  /** Overrides for slurm.conf. */
  readonly settings?: Readonly<Record<string, string | number>>;
}

/**
 * @param folder For all its files. Its programs end with `killLeftovers`.
 * @param nodes Their names; this host's own unless given.
 */
export async function startSlurm(
  folder: string,
  nodes: readonly string[] = [],
  options: SlurmOptions = {},
): Promise<Slurm> {
  const { gpus = 0, hasAccounting = false, isCloud = false, isShared = false, version = "22.05" } = options;
  const at = (name: string): string => join(folder, name);
  for (const name of ["state", "spool"]) mkdirSync(at(name));
  writeFileSync(at("key"), "k".repeat(1024), { mode: 0o400 });
  const [host = ""] = hostname().split(".");
  const names = nodes.length === 0 ? [host] : nodes;
  const ports = await Promise.all(names.map(freePort));
  const installation = installSlurm(version, folder);
  const settings = {
    ...installation.settings,
    ClusterName: "test",
    SlurmctldHost: `${host}(127.0.0.1)`,
    SlurmctldPort: await freePort(),
    SlurmUser: "root",
    AuthInfo: `socket=${at("munge.sock")}`,
    CredType: "cred/munge",
    StateSaveLocation: at("state"),
    SlurmdSpoolDir: at("spool/%n"),
    SlurmctldPidFile: at("slurmctld.pid"),
    SlurmdPidFile: at("slurmd-%n.pid"),
    ProctrackType: "proctrack/linuxproc",
    TaskPlugin: "task/none",
    MpiDefault: "none",
    RebootProgram: "/bin/true",
    ...(gpus === 0 ? {} : { GresTypes: "gpu" }),
    ...(hasAccounting ? accountingSettings(at("munge.sock"), await freePort()) : {}),
    ...(isCloud
      ? { SuspendProgram: "/bin/true", ResumeProgram: "/bin/true", SuspendTime: 3600, SuspendTimeout: 120 }
      : {}),
    ...(isShared
      ? {
          SelectType: "select/cons_tres",
          SelectTypeParameters: "CR_CPU",
          SlurmdParameters: "config_overrides",
        }
      : {}),
    ...options.settings,
    PartitionName: "main Nodes=ALL Default=YES State=UP",
  };
  const lines = [
    ...Object.entries(settings).map(([name, value]) => `${name}=${value}\n`),
    ...names.map(
      (name, index) =>
        `NodeName=${name} NodeHostname=${host} NodeAddr=127.0.0.1 Port=${ports[index]} CPUs=${isShared ? 4 : 1}${isCloud ? " State=CLOUD" : ""}${gpus === 0 ? "" : ` Gres=gpu:${gpus}`}\n`,
    ),
    ...(options.lines ?? []).map((line) => `${line}\n`),
  ];
  writeFileSync(at("slurm.conf"), lines.join(""));
  const showGpus = (count: number): void => {
    const devices = ["null", "zero", "full", "random"].slice(0, count);
    writeFileSync(at("gres.conf"), devices.map((device) => `Name=gpu File=/dev/${device}\n`).join(""));
  };
  if (gpus > 0) showGpus(gpus);
  const env = { ...installation.env, SLURM_CONF: at("slurm.conf") };
  const run = (command: string, ...args: string[]): Program => startCommand(command, args, env);

  const files = [
    "key-file=key",
    "socket=munge.sock",
    "pid-file=munge.pid",
    "seed-file=seed",
    "log-file=munge.log",
  ];
  run("munged", "--foreground", "--force", ...files.map((file) => `--${file.replace("=", `=${folder}/`)}`));
  if (hasAccounting) await startAccounting(folder, version, settings, run);
  execFileSync("chown", [settings.SlurmUser, at("state")]);
  const controller = run("slurmctld", "-D");
  const workers = names.map((name) =>
    run("env", ...(options.launcher?.(name) ?? []), "slurmd", "-D", "-N", name),
  );
  await waitFor(
    "nodes of Slurm that are idle",
    async () => {
      const sinfo = run("sinfo", "--noheader", "--format=%T %D");
      return (await sinfo.exited) === 0 && sinfo.output().trim() === `idle ${names.length}` ? true : null;
    },
    () => controller.output() + workers.map((worker) => worker.output()).join(""),
  );
  return {
    env,
    controller,
    startJob: async (name, program = "sleep 1000", node = names[0]) => {
      const script = `echo job $SLURM_JOB_ID $$; exec ${program}`;
      const job = run("srun", `--job-name=${name}`, `--nodelist=${node}`, "sh", "-c", script);
      const [, id = "", pid = ""] = await waitFor("a job", async () =>
        /^job (\d+) (\d+)$/m.exec(job.output()),
      );
      return { id, pid: Number(pid) };
    },
    ask: async (command, ...args) => {
      const asked = run(command, ...args);
      await asked.exited;
      return asked.output();
    },
    boot: async (node, count) => {
      const index = names.indexOf(node);
      showGpus(count);
      // On a busy machine the order to reboot may come so late that it ends the new slurmd.
      await waitFor(`a boot of ${node} that Slurm sees`, async () => {
        await workers[index]?.kill("SIGKILL");
        // Slurm sees a reboot by the time of the boot, which it knows to the second.
        await sleep(2000);
        workers[index] = run("slurmd", "-D", "-b", "-N", node);
        await sleep(4000);
        const sinfo = run("sinfo", "--noheader", `--nodes=${node}`, "--format=%T");
        const isSeen = (await sinfo.exited) === 0 && !sinfo.output().startsWith("reboot");
        return isSeen && workers[index]?.process.exitCode === null ? true : null;
      });
    },
    endJobs: async () => {
      await run("scancel", "--user=root").exited;
      await waitFor("the end of all jobs", async () => {
        const jobs = run("squeue", "--noheader");
        return (await jobs.exited) === 0 && jobs.output().trim() === "" ? true : null;
      });
    },
  };
}
