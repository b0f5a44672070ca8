import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { createProcessOwners, type ProcessOwners } from "@ringrift/probes/internal";
import type { JobOwner } from "@ringrift/protocol";

/**
 * How many of 16 processes in a copied /proc get their right owner, and what it costs to find the owners of 16 real ones: for
 * the first time, and again while they run. Prints JSON.
 */
const count = 16;
const rounds = 40;
const { signal } = new AbortController();

interface Fixture {
  readonly users: string;
  readonly podLogs: readonly string[];
  readonly processes: readonly {
    readonly uid: number;
    readonly contained: boolean;
    readonly cgroup: readonly string[];
    readonly environ: readonly string[];
    readonly cmdline: readonly string[];
    readonly command: string;
    readonly owner: JobOwner;
  }[];
}

async function countRight(folder: string): Promise<number> {
  const file = new URL("../../../../packages/probes/fixtures/owned-processes.json", import.meta.url);
  const { users, podLogs, processes }: Fixture = JSON.parse(readFileSync(file, "utf8"));
  writeFileSync(join(folder, "passwd"), users);
  for (const name of podLogs) mkdirSync(join(folder, "pods", name), { recursive: true });
  for (const [index, { uid, contained, cgroup, environ, cmdline }] of processes.entries()) {
    const pid = index + 1;
    mkdirSync(join(folder, String(pid)));
    const write = (name: string, text: string): void => writeFileSync(join(folder, String(pid), name), text);
    write("stat", `${pid} (python3) S ${"1 ".repeat(18)}${pid} 0\n`);
    write("status", `Uid:\t${uid}\t${uid}\t${uid}\t${uid}\nNSpid:\t${pid}${contained ? "\t1" : ""}\n`);
    write("cgroup", `${cgroup.join("\n")}\n`);
    write("environ", environ.join("\0"));
    write("cmdline", cmdline.join("\0"));
  }
  const owners = createProcessOwners({
    procRoot: folder,
    etcRoot: folder,
    podLogsRoot: join(folder, "pods"),
  });
  const found = await owners.read(new Set(processes.map((_, index) => index + 1)), signal);
  return processes.filter(({ owner, command }, index) => {
    const process = found.get(index + 1);
    return isDeepStrictEqual(process?.owner, owner) && process?.command === command;
  }).length;
}

async function costOf(read: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage();
  await read();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

async function sleepers(): Promise<ChildProcess[]> {
  // As long as the environment of a job.
  const env = { ...process.env, SLURM_JOB_ID: "1", MODULES: "/opt/modules:".repeat(1000) };
  const children = Array.from({ length: count }, () => spawn("sleep", ["600"], { env }));
  await Promise.all(children.map((child) => once(child, "spawn")));
  return children;
}

const folder = mkdtempSync(join(tmpdir(), "ringrift-owners-"));
const children = await sleepers();
try {
  const right = await countRight(folder);
  const pids = new Set(children.flatMap(({ pid }) => pid ?? []));
  const create = (): ProcessOwners =>
    createProcessOwners({ procRoot: "/proc", etcRoot: "/etc", podLogsRoot: "/var/log/pods" });
  const firstMs: number[] = [];
  const againMs: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const owners = create();
    firstMs.push(await costOf(() => owners.read(pids, signal)));
    againMs.push(await costOf(() => owners.read(pids, signal)));
  }
  console.log(JSON.stringify({ right, firstMs, againMs }));
} finally {
  for (const child of children) child.kill("SIGKILL");
  rmSync(folder, { recursive: true, force: true });
}
