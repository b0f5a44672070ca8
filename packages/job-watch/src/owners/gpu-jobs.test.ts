import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { GpuProcessList } from "@ringrift/probe-kit";
import type { NodeJob } from "@ringrift/protocol";
import { maxListedProcesses } from "@ringrift/protocol/internal";
import { nodeJobSchema } from "@ringrift/protocol/test-kit";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { createGpuJobs } from "./gpu-jobs.ts";

const { signal } = new AbortController();
const GiB = 1024 ** 3;
const now = 1_800_000_000;
let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "ringrift-jobs-"));
  mkdirSync(join(folder, "2"));
  writeFileSync(join(folder, "2/comm"), "kthreadd\n");
  writeFileSync(join(folder, "uptime"), "1000.00 1.00\n");
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** A process that started half a second after the boot. */
function start(pid: number, cgroup: string, ticks = 50): void {
  mkdirSync(join(folder, String(pid)), { recursive: true });
  const write = (name: string, text: string): void => writeFileSync(join(folder, String(pid), name), text);
  write("stat", `${pid} (python3) S ${"1 ".repeat(18)}${ticks} 0\n`);
  write("status", "Uid:\t0\t0\t0\t0\nNSpid:\t5\n");
  write("cgroup", `0::${cgroup}\n`);
  write("cmdline", "python3\0train.py\0");
}
const end = (pid: number): void => rmSync(join(folder, String(pid)), { recursive: true });

/** A GPU with the processes that its driver lists: pid and GiB. */
const gpu = (busId: string, processes: readonly (readonly [number, number])[] | null): GpuProcessList => ({
  busId,
  hasFault: false,
  processes:
    processes?.map(([pid, size]) => ({
      pid,
      name: "/usr/bin/python3 --key secret",
      memoryBytes: size * GiB,
    })) ?? null,
});
const create = () =>
  createGpuJobs({ procRoot: folder, etcRoot: folder, podLogsRoot: folder, nowSeconds: () => now });
const summary = (jobs: readonly NodeJob[] | null) =>
  jobs?.map(({ id, processes }) => [id, ...processes.map((process) => `${process.gpu} ${process.pid}`)]);

describe("the jobs on the GPUs of a node", () => {
  it("are its processes by their owners, with GPU, memory, command and start", async () => {
    start(7, "/slurm/uid_0/job_1/step_0");
    start(8, "/slurm/uid_0/job_1/step_0", 90);
    start(9, "/slurm/uid_0/job_2/step_0");
    const jobs = await create()(
      [
        gpu("a", [[7, 70]]),
        gpu("b", [
          [8, 70],
          [9, 1],
        ]),
      ],
      signal,
    );
    expect(summary(jobs)).toEqual([
      ["1", "a 7", "b 8"],
      ["2", "b 9"],
    ]);
    expect(jobs?.[0]).toMatchObject({
      kind: "slurm",
      startedAt: now - 1000 + 1,
      processes: [{ memoryBytes: 70 * GiB, command: "python3 train.py" }, {}],
    });
  });

  it("keep those of a GPU that does not answer, for as long as they run", async () => {
    start(7, "/slurm/job_1");
    start(8, "/slurm/job_2");
    const read = create();
    await read([gpu("a", [[7, 70]]), gpu("b", [[8, 70]])], signal);
    const lost = { ...gpu("a", []), hasFault: true };
    expect(summary(await read([lost, gpu("b", [])], signal))).toEqual([["1", "a 7"]]);
    expect(summary(await read([gpu("b", [])], signal))).toEqual([["1", "a 7"]]);
    expect(summary(await read(null, signal))).toEqual([["1", "a 7"]]);
    start(7, "/slurm/job_3", 60);
    expect(await read(null, signal)).toEqual([]);
    expect(await read(null, signal)).toBeNull();
  });

  it("are unknown while the driver lists no processes, and none on a node without GPUs", async () => {
    expect(await create()([gpu("a", null)], signal)).toBeNull();
    expect(await create()(null, signal)).toBeNull();
    expect(await create()([], signal)).toEqual([]);
  });

  it("leave out a process that has ended; where it is only not visible, its owner is unknown", async () => {
    expect(await create()([gpu("a", [[7, 70]])], signal)).toEqual([]);
    end(2);
    expect(await create()([gpu("a", [[7, 70]])], signal)).toEqual([
      {
        kind: "unknown",
        id: "",
        name: "",
        user: null,
        startedAt: null,
        processes: [{ pid: 7, gpu: "a", memoryBytes: 70 * GiB, command: "python3" }],
        omittedProcesses: 0,
      },
    ]);
  });

  it("do not change with each byte of memory", async () => {
    start(7, "/slurm/job_1");
    const read = create();
    const sizeOf = async (size: number) =>
      ((await read([gpu("a", [[7, size]])], signal))?.[0]?.processes[0]?.memoryBytes ?? 0) / GiB;
    expect([await sizeOf(70), await sizeOf(72), await sizeOf(73), await sizeOf(74)]).toEqual([
      70, 70, 70, 74,
    ]);
  });

  it("list a bounded number of processes and count the others", async () => {
    end(2);
    const processes = Array.from({ length: maxListedProcesses + 5 }, (_, index) => [index + 10, 1] as const);
    const jobs = (await create()([gpu("a", processes)], signal)) ?? [];
    expect(jobs.map((job) => [job.processes.length, job.omittedProcesses])).toEqual([
      [maxListedProcesses, 0],
      [0, 5],
    ]);
    for (const job of jobs) expect(nodeJobSchema.safeParse(job).error).toBeUndefined();
  });
});
