import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import {
  createSlurm,
  type JobControl,
  type QueuedJob,
  type RequeueConflict,
} from "@ringrift/scheduler/internal";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { killLeftovers, waitFor } from "../harness/cluster/program.ts";
import { type Slurm, startSlurm } from "../harness/services/slurm.ts";

const rejected = { code: "JOB_CHANGE_REJECTED" };
const forever = "sleep 900";
/** Their list cannot be compressed, and takes 10 kB. */
const absentNodes = Array.from({ length: 400 }, (_, index) => `rack${index}-accelerator-node`);
let slurm: Slurm;
let control: JobControl;
let directory: string;
let submitted = 0;

function controlAs(user: string): JobControl {
  const launcher = ["setpriv", `--reuid=${user}`];
  return createSlurm({ env: { ...process.env, ...slurm.env }, launcher }).jobControl;
}

async function submit(script: string, ...options: string[]): Promise<string> {
  submitted += 1;
  const args = ["--parsable", `--chdir=${directory}`, `--job-name=job${submitted}`, `--wrap=${script}`];
  const id = (await slurm.ask("sbatch", ...args, ...options)).trim();
  expect(id).toMatch(/^\d+$/);
  return id;
}

async function until(id: string, state: QueuedJob["state"]): Promise<QueuedJob> {
  let job: QueuedJob | null = null;
  const poll = async (): Promise<QueuedJob | null> => {
    job = await control.read(id);
    return job?.state === state ? job : null;
  };
  return await waitFor(`job ${id} to be ${state}`, poll, () => JSON.stringify(job));
}

/** Starts a job that ignores SIGTERM if `isSlow`, and exits with 1 after `fail`. */
async function start(options: readonly string[] = [], isSlow = false): Promise<QueuedJob> {
  const loop = "echo attempt; until rm fail-$SLURM_JOB_ID 2>/dev/null; do sleep 0.3; done; exit 1";
  const id = await submit(`${isSlow ? "trap '' TERM; " : ""}${loop}`, "--output=%j.out", ...options);
  await expect.poll(() => attempts(id)).toBe(1);
  return await until(id, "running");
}

function attempts(id: string): number {
  return readFileSync(join(directory, `${id}.out`), "utf8").split("attempt\n").length - 1;
}

function fail(id: string): Promise<QueuedJob> {
  writeFileSync(join(directory, `fail-${id}`), "");
  return until(id, "failed");
}

async function restart(job: QueuedJob, exclude: string | null = null): Promise<QueuedJob> {
  await control.requeue(job);
  await control.postpone(job, { exclude });
  const queued = await until(job.id, "pending");
  await control.postpone(queued, { exclude });
  await control.resume(queued);
  return await until(job.id, "running");
}

/** A time after everything so far, at Slurm's resolution. */
async function nextSecond(): Promise<number> {
  await sleep(1100);
  return Date.now() / 1000;
}

describe.each(["22.05", "24.11"] as const)("Slurm %s, as a non-root SlurmUser", (version) => {
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "ringrift-job-control-"));
    chmodSync(directory, 0o755);
    slurm = await startSlurm(directory, ["n1", "n2", "n3"], {
      version,
      isShared: true,
      lines: absentNodes.map((name) => `NodeName=${name} State=FUTURE`),
      settings: {
        SlurmUser: "slurm",
        SlurmctldPidFile: join(directory, "state/pid"),
        PrivateData: "jobs",
        KillWait: 60,
        SchedulerParameters: "batch_sched_delay=0,sched_interval=1,bf_interval=1",
      },
    });
    control = controlAs("slurm");
  });
  afterEach(() => slurm.endJobs());
  afterAll(async () => {
    await killLeftovers();
    rmSync(directory, { recursive: true });
  });

  it("restarts a failed job elsewhere, with its output, comment and exclusions", async () => {
    const comment = `x|1|=\n1|RUNNING Requeue=0 "job_id": 1 ${"é".repeat(400)}\n`;
    const job = await start(["--open-mode=append", `--comment=${comment}`, `--exclude=n2,${absentNodes}`]);
    expect(job).toMatchObject({
      target: job.id,
      uid: 0,
      restarts: 0,
      endedAt: null,
      comment,
      isBatch: true,
      isRequeueable: true,
    });
    const failed = await fail(job.id);
    expect(failed).toMatchObject({ nodes: ["n1"], startedAt: job.startedAt, endedAt: expect.any(Number) });
    const next = await restart(failed, "n1");
    expect(next).toMatchObject({ nodes: ["n3"], restarts: 1, hasRequeueHold: false, comment });
    expect(next.excludedNodes.toSorted()).toEqual(["n1", "n2", ...absentNodes].toSorted());
    expect(Number(next.startedAt) - next.submittedAt).toBeLessThan(60);
    await expect.poll(() => attempts(job.id)).toBe(2);
    await control.requeue(next);
    await control.postpone(next, { exclude: "n3", readmit: ["n1"] });
    const { excludedNodes } = await until(job.id, "pending");
    expect(excludedNodes.toSorted()).toEqual(["n2", "n3", ...absentNodes].toSorted());
  });

  it("restarts a running job on its node without releasing its dependents", async () => {
    const job = await start(["--job-name=chain", "--nodelist=n1", "--open-mode=append"]);
    expect(job.requiredNodes).toEqual(["n1"]);
    const since = await nextSecond();
    for (const dependency of ["singleton", ...["any", "ok", "notok"].map((type) => `after${type}:${job.id}`)])
      await submit("true", "--job-name=chain", `--dependency=${dependency}`);
    expect(await control.conflict(job, null, since)).toBeNull();
    for (const restarts of [1, 2]) {
      expect(await restart(job)).toMatchObject({ restarts });
      await expect.poll(() => attempts(job.id)).toBe(restarts + 1);
    }
    expect(await slurm.ask("squeue", "--noheader", "--states=PENDING", "--format=%r")).toBe(
      "Dependency\n".repeat(4),
    );
    await expect(control.postpone(job, { exclude: "n2" })).rejects.toMatchObject(rejected);
    const copy = await submit(forever, "--job-name=chain");
    expect(await control.conflict(job, null, since)).toEqual({ kind: "successor", job: copy });
  });

  it("counts a restart at once, and undoes no cancellation", async () => {
    const [job, early, late] = await Promise.all([start([], true), start([], true), start([], true)]);
    await nextSecond();
    await slurm.ask("scancel", early.id);
    for (const each of [job, job, early, late]) await control.requeue(each);
    expect(await control.read(job.id)).toMatchObject({ state: "completing", restarts: 1 });
    await control.postpone(job);
    await slurm.ask("scancel", late.id);
    for (const { id } of [job, early, late]) writeFileSync(join(directory, `fail-${id}`), "");
    await until(early.id, "ended");
    await control.requeue(early);
    expect(await control.read(early.id)).toMatchObject({ state: "ended", restarts: 0 });
    await expect(control.resume(await until(late.id, "ended"))).rejects.toMatchObject(rejected);
    const queued = await until(job.id, "pending");
    expect(queued).toMatchObject({ restarts: 1, startedAt: null, endedAt: null, nodes: [] });
    expect(queued.eligibleAt).toBeGreaterThan(queued.submittedAt + 300);
    await expect(control.postpone(queued, { exclude: "unknown" })).rejects.toMatchObject(rejected);
  });

  it.each(["hold", "uhold"])("sees and keeps a %s at every stage", async (command) => {
    const jobs = await Promise.all([start(), start(), start([], true), start()]);
    const [running, failing, completing, queued] = jobs;
    for (const { id } of [running, failing]) await slurm.ask("scontrol", command, id);
    const failed = await fail(failing.id);
    expect([await control.read(running.id), failed]).toMatchObject([
      { hasOtherHold: true },
      { hasOtherHold: true },
    ]);
    expect((await fail(queued.id)).hasOtherHold).toBeUndefined();
    for (const job of [running, failed, completing, await until(queued.id, "failed")])
      await control.requeue(job);
    for (const { id } of [completing, queued]) await slurm.ask("scontrol", command, id);
    writeFileSync(join(directory, `fail-${completing.id}`), "");
    for (const { id } of jobs) {
      const job = await until(id, "pending");
      await control.postpone(job, { exclude: "n3" });
      await control.resume(job);
    }
    await sleep(3000);
    for (const { id } of jobs)
      expect(await control.read(id)).toMatchObject({ state: "pending", hasOtherHold: true });
  });

  it.each([
    "--dependency=afterany:$SLURM_JOB_ID $0",
    "--dependency=afterok:$SLURM_JOB_ID --wrap=true",
    "--dependency=afternotok:$SLURM_JOB_ID --array=1-2 --wrap=true",
    "--dependency=after:$SLURM_JOB_ID --job-name=$SLURM_JOB_NAME --wrap='sleep 900'",
    "--dependency=singleton --job-name=$SLURM_JOB_NAME --wrap=true",
  ])("finds the successor that a script queues with %s", async (options) => {
    const { id } = await until(await submit(`sbatch ${options}; ${forever}`), "running");
    const conflict = async (): Promise<unknown> =>
      control.conflict(await until(id, "running"), null, await nextSecond());
    await expect.poll(conflict).toMatchObject({ kind: "chain" });
  });

  it("ignores a dependent from the job's submit session, but not from another on its host", async () => {
    const job = await start();
    const options = [`--dependency=afterany:${job.id}`, "--output=/dev/null", "--wrap=true"];
    await slurm.ask("sbatch", ...options);
    expect(await control.conflict(job, null, await nextSecond())).toBeNull();
    await slurm.ask("setsid", "--wait", "sbatch", ...options);
    expect(await control.conflict(job, null, await nextSecond())).toMatchObject({ kind: "chain" });
  });

  it("changes only one array task, including the last", async () => {
    const last = await start(["--array=1-3"]);
    const [first, second] = [`${Number(last.id) + 1}`, `${Number(last.id) + 2}`];
    expect(last.target).toBe(`${last.id}_3`);
    await submit("true", `--dependency=afterok:${last.id}_2`);
    const since = await nextSecond();
    for (const id of [last.id, first]) {
      const failed = await fail(id);
      expect(await control.conflict(failed, "n1", since)).toBeNull();
      expect(await restart(failed, "n1")).toMatchObject({ restarts: 1, excludedNodes: ["n1"] });
    }
    expect(await control.read(second)).toMatchObject({ state: "running", restarts: 0, excludedNodes: [] });
    const dependent = await submit("true", `--dependency=afterany:${last.id}`);
    expect(await control.conflict(await fail(first), null, since)).toEqual({
      kind: "dependent",
      job: dependent,
    });
  });

  it("rejects jobs that cannot be requeued, and other users", async () => {
    const fixed = await start(["--no-requeue"]);
    const interactive = await until((await slurm.startJob("shell")).id, "running");
    const leader = await submit(forever, "--hold", ":", "--ntasks=1");
    const parts = [await until(leader, "pending"), await until(`${Number(leader) + 1}`, "pending")];
    expect([fixed, interactive, ...parts]).toMatchObject([
      { isRequeueable: false },
      { isBatch: false },
      { target: null },
      { target: null },
    ]);
    for (const job of [fixed, interactive, ...parts, { ...fixed, target: "99999" }])
      await expect(control.requeue(job)).rejects.toMatchObject(rejected);
    await expect(controlAs("nobody").requeue(await start())).rejects.toMatchObject(rejected);
    expect(await control.read("99999")).toBeNull();
  });

  it.each<[string, RequeueConflict["kind"], QueuedJob["state"]]>([
    ["--dependency=afterok:ID", "dependent", "pending"],
    ["--dependency=afterok:ID --kill-on-invalid-dep=yes", "dependent", "ended"],
    ["--dependency=afterany:ID", "successor", "running"],
    ["--dependency=afternotok:ID --array=1", "successor", "running"],
    ["--dependency=singleton --job-name=train", "successor", "running"],
  ])("finds the job that follows a failure with %s", async (options, kind, state) => {
    const { id } = await start(["--job-name=train"]);
    const next = await submit(forever, ...options.replace("ID", id).split(" "));
    const since = await nextSecond();
    const failed = await fail(id);
    expect(await control.conflict(failed, null, since)).not.toBeNull();
    const { target } = await until(next, state);
    expect(await control.conflict(failed, null, since)).toEqual({ kind, job: target });
  });

  it("finds a successor that waits for resources", async () => {
    const [{ id }] = await Promise.all([start(), start()]);
    const job = await submit(forever, `--dependency=afterany:${id}`, "--nodes=3", "--exclusive");
    const since = await nextSecond();
    const failed = await fail(id);
    await expect.poll(() => control.conflict(failed, null, since)).toEqual({ kind: "successor", job });
  });

  it("finds a resubmission, but ignores unrelated and requeued jobs", async () => {
    const [one, other] = await Promise.all([start(["--job-name=sweep"]), start(["--job-name=sweep"])]);
    const since = await nextSecond();
    const failed = await fail(one.id);
    await restart(await fail(other.id));
    await start();
    expect(await control.conflict(failed, null, since)).toBeNull();
    const job = await submit(forever, "--job-name=sweep");
    expect(await control.conflict(failed, null, since)).toEqual({ kind: "successor", job });
  });

  it("refuses an exclusion that leaves too few suitable nodes", async () => {
    await slurm.ask("scontrol", "update", "NodeName=n1", "AvailableFeatures=fast", "ActiveFeatures=fast");
    await slurm.ask("scontrol", "create", "PartitionName=small", "Nodes=n1", "Hidden=YES");
    for (const option of ["--nodes=3", "--exclude=n[2-3]", "--constraint=fast", "--partition=small"])
      expect(await control.conflict(await start([option]), "n1", 0), option).toMatchObject({
        kind: "no_spare_node",
      });
  });
});
