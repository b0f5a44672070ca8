import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NodeJob } from "@ringrift/protocol";
import { afterEach, beforeEach, expect, it } from "vitest";
import { createReportingJobs } from "./reporting-jobs.ts";

const user = process.geteuid?.() ?? 0;
const own = { user, isOperator: false };
let hostRoot = "";
let now = 0;
beforeEach(() => {
  hostRoot = mkdtempSync(join(tmpdir(), "ringrift-reporting-"));
  mkdirSync(join(hostRoot, "etc"));
  writeFileSync(join(hostRoot, "etc/passwd"), "ada:x:1000:1000\n");
});
afterEach(() => rmSync(hostRoot, { recursive: true, force: true }));

/** The user who runs this test owns the folder, as procfs gives a process's folder to its user. */
function start(pid: number, cgroup: string): void {
  const folder = join(hostRoot, "proc", String(pid));
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "stat"), `${pid} (python3) S ${"1 ".repeat(18)}${pid} 0\n`);
  writeFileSync(join(folder, "status"), "Uid:\t1000\t1000\t1000\t1000\n");
  writeFileSync(join(folder, "cgroup"), `0::${cgroup}\n`);
  writeFileSync(join(folder, "cmdline"), "python3\0train.py\0");
  writeFileSync(join(folder, "environ"), "");
}
const gpuJobs: readonly NodeJob[] = ["4711", "4712"].map((id) => ({
  ...{ kind: "slurm", id, name: "llama", user: "ada" },
  ...{ startedAt: null, processes: [], omittedProcesses: 0 },
}));
const create = () => createReportingJobs({ hostRoot, gpuJobs: () => gpuJobs, nowSeconds: () => now });

it("A caller may name a job in which the caller has a process, also one that has just begun", async () => {
  start(7, "/slurm/uid_1000/job_4711/step_0");
  const jobOf = create();
  expect(await jobOf(own, "4711")).toMatchObject({ kind: "slurm", id: "4711", user: "ada" });
  expect(await jobOf({ user: user + 1, isOperator: false }, "4711")).toBeNull();
  start(8, "/slurm/uid_1000/job_4712/step_0");
  now += 5;
  expect(await jobOf(own, "4712")).toMatchObject({ id: "4712" });
});

it("Without a name it is the only job of the caller, else what the user runs outside of jobs", async () => {
  start(7, "/user.slice");
  expect(await create()(own, null)).toMatchObject({ kind: "user", id: "ada" });
  start(8, "/slurm/uid_1000/job_4711/step_0");
  expect(await create()(own, null)).toMatchObject({ kind: "slurm", id: "4711" });
  start(9, "/slurm/uid_1000/job_4712/step_0");
  expect(await create()(own, null)).toBeNull();
  expect(await create()({ user: null, isOperator: false }, null)).toBeNull();
});

it("Operators may name any job, also one that is not on the node", async () => {
  mkdirSync(join(hostRoot, "proc"));
  const jobOf = create();
  expect(await jobOf({ user: null, isOperator: true }, "llama")).toMatchObject({ id: "4711" });
  expect(await jobOf({ user: null, isOperator: true }, "99")).toMatchObject({ kind: "slurm", id: "99" });
});

it("Pods of one job report for it, also by their own names", async () => {
  for (const at of [1, 2]) {
    const uid = String(at).repeat(32);
    start(at + 6, `/kubepods/pod${uid}/container`);
    mkdirSync(join(hostRoot, `var/log/pods/ml_worker-${at}_${uid}`), { recursive: true });
  }
  const job = { kind: "kubernetes", id: "ml/mixtral", name: "ml/mixtral", user: "ada" } as const;
  const processes = [{ pid: 8, gpu: "", memoryBytes: null, command: "" }];
  const jobOf = createReportingJobs({
    hostRoot,
    jobOfPod: async () => "mixtral",
    gpuJobs: () => [{ ...job, startedAt: null, processes, omittedProcesses: 0 }],
    nowSeconds: () => now,
  });
  for (const name of [null, "ml/mixtral", "ml/worker-1", "2".repeat(32)])
    expect(await jobOf(own, name)).toEqual(job);
  expect(await jobOf({ user: null, isOperator: true }, "ml/worker-2")).toEqual(job);
});
