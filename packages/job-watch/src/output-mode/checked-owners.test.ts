import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { ProcessOwners } from "../owners/process-owners.ts";
import { createCheckedOwners } from "./checked-owners.ts";

interface Process {
  readonly name: string;
  readonly parent: number;
  readonly cmdline?: string;
  readonly environ?: string;
  /** By descriptor, with a shell's operator before a file. */
  readonly files?: Readonly<Record<number, string>>;
}

const appending = "SLURM_JOB_ID=7\0_=/bin/sbatch\0SLURM_OPEN_MODE=a\0";
const job = {
  batch: { pid: 10, name: "slurmstepd", parent: 1, cmdline: "slurmstepd: [7.batch]" },
  script: { pid: 11, name: "slurm_script", parent: 10, files: { 1: ">>/out" } },
  srun: { pid: 12, name: "srun", parent: 11, files: { 1: "pipe:[1]" } },
  tee: { pid: 13, name: "tee", parent: 11, files: { 0: "pipe:[1]", 3: ">>/log" } },
  step: { pid: 20, name: "slurmstepd", parent: 1, cmdline: "slurmstepd: [7.0]" },
  launcher: { pid: 21, name: "torchrun", parent: 20 },
  rank: { pid: 22, name: "python", parent: 21 },
  otherJob: { pid: 30, name: "slurmstepd", parent: 1, cmdline: "slurmstepd: [70.batch]" },
  otherSrun: { pid: 31, name: "srun", parent: 30, files: { 1: ">/other" } },
};
type Role = keyof typeof job;
let root: string;
let owners: ProcessOwners;

function write(role: Role, changes: Partial<Process> = {}): void {
  const { pid, name, parent, cmdline = name, environ = appending, files = {} } = { ...job[role], ...changes };
  const at = (file: string): string => join(root, `${pid}`, file);
  rmSync(at(""), { recursive: true, force: true });
  for (const directory of ["fd", "fdinfo"]) mkdirSync(at(directory), { recursive: true });
  const stat = `${pid} (${name}) S ${parent} ${"1 ".repeat(30)}`;
  const status = `Name:\t${name}\nPPid:\t${parent}\nUid:\t0\t0\n`;
  for (const [file, text] of Object.entries({ stat, status, cmdline, environ }))
    writeFileSync(at(file), text);
  for (const [fd, target] of Object.entries<string>(files)) {
    symlinkSync(target.replace(/^>+/, ""), at(`fd/${fd}`));
    writeFileSync(at(`fdinfo/${fd}`), `flags:\t${target.startsWith(">>") ? "0102001" : "0100001"}\n`);
  }
}

async function appends(): Promise<boolean | undefined> {
  const { pid } = job.rank;
  return (await owners.read(new Set([pid]), new AbortController().signal)).get(pid)?.appendsOutput;
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "ringrift-output-mode-"));
  owners = createCheckedOwners({ procRoot: root, etcRoot: root, podLogsRoot: root });
  for (const role of Object.keys(job)) write(role as Role);
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(root, { recursive: true });
});

it.each<[Role, Partial<Process>, boolean]>([
  ["rank", { files: { 1: ">/dev/null", 5: ">/checkpoint" } }, true],
  ["rank", { files: { 1: ">/logs/none_x1/attempt_0/3/stdout.log" } }, true],
  ["rank", { files: { 2: ">/log" } }, false],
  ["launcher", { files: { 1: ">/log" } }, false],
  ["tee", { files: { 0: "pipe:[1]", 3: ">/log" } }, false],
  ["srun", { cmdline: "srun\0--open-mode\0truncate\0" }, false],
  ["script", { environ: "SLURM_JOB_ID=7\0" }, false],
  ["script", { environ: `SLURM_TASK_PID=11\0${appending}` }, false],
  ["script", { environ: "" }, false],
])("a job whose %s has %j appends: %s", async (role, changes, expected) => {
  write(role, changes);
  expect(await appends()).toBe(expected);
});

it.each([
  ["#SBATCH --requeue --open-mode=append", true],
  ["#SBATCH --requeue # --open-mode=append", false],
  ["date\n#SBATCH --open-mode=append", false],
])("with an inherited variable, the script %j appends: %s", async (text, expected) => {
  const script = join(root, "slurm_script");
  writeFileSync(script, `#!/bin/bash\n\n${text}\n`);
  write("script", { environ: "SLURM_OPEN_MODE=a\0_=/bin/sbatch\0", files: { 255: script } });
  await expect.poll(appends).toBe(expected);
});

it("notices a later redirect, and remembers it", async () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  expect(await appends()).toBe(true);
  for (const target of [">/log", ">>/out"]) {
    write("rank", { files: { 1: target } });
    vi.advanceTimersByTime(60_000);
    expect(await appends()).toBe(false);
  }
});
