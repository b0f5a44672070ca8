import { execFileSync } from "node:child_process";
import { closeSync, mkdirSync, mkdtempSync, openSync, rmSync, writeFileSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { createUsageReader } from "./job-usage.ts";

const procRoot = mkdtempSync(join(tmpdir(), "ringrift-usage-"));
afterAll(() => rmSync(procRoot, { recursive: true, force: true }));

function write(pid: number, ticks: number): void {
  const at = join(procRoot, String(pid));
  mkdirSync(at, { recursive: true });
  writeFileSync(join(at, "stat"), `${pid} (python3) S ${"1 ".repeat(10)}${ticks} ${"0 ".repeat(7)}5 0\n`);
  writeFileSync(join(at, "status"), "Uid:\t0\t0\t0\t0\n");
  writeFileSync(join(at, "cgroup"), "0::/\n");
  writeFileSync(join(at, "cmdline"), "python3\0train.py\0");
}

it("counts the work of a job's process whose owner could not be read at first", async () => {
  const [rank, server] = [7, 8];
  const readUsage = createUsageReader({ procRoot, etcRoot: "/etc", podLogsRoot: join(procRoot, "pods") });
  const roots = [
    { pid: rank, owner: { kind: "slurm", id: "1", name: "", user: null }, isRank: true },
  ] as const;
  let now = 0;
  const cpuSecondsOfJob = async (): Promise<number | undefined> => {
    now += 1;
    write(server, 100 * now);
    return (await readUsage(roots, now, new AbortController().signal)).get(rank)?.job.cpuSeconds;
  };
  write(rank, 0);
  write(server, 0);
  // Nobody writes into it, so that a read waits.
  const environment = join(procRoot, `${server}/environ`);
  execFileSync("mkfifo", [environment]);
  const bothEnds = openSync(environment, "r+");
  await cpuSecondsOfJob();
  writeSync(bothEnds, "too late");
  closeSync(bothEnds);
  rmSync(environment);
  writeFileSync(environment, "SLURM_JOB_ID=1");
  await expect.poll(cpuSecondsOfJob).toBe(1);
});
