import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import type { ReportCaller } from "@ringrift/endpoints/internal";
import { createProcessOwners } from "@ringrift/job-watch";
import type { ProbeOptions } from "@ringrift/probes";
import { gpuProcessRoot } from "@ringrift/probes/internal";
import type { JobOwner, NodeJob } from "@ringrift/protocol";
import { isJobCalled } from "@ringrift/protocol/internal";

/** Trainers report with every step, and their jobs last. */
const rememberedSeconds = 60;
const lookAgainSeconds = 5;
const maxProcesses = 2000;
const maxUsers = 100;

/** A job of pods is also called by their names. */
interface Work {
  readonly owner: JobOwner;
  readonly pod?: JobOwner;
}

interface Found {
  readonly at: number;
  readonly work: Promise<readonly Work[]>;
}

interface ReportingJobsOptions {
  /** Below which the host's files lie. */
  readonly hostRoot: string;
  readonly jobOfPod?: ProbeOptions["jobOfPod"];
  readonly gpuJobs: () => readonly NodeJob[];
  readonly nowSeconds: () => number;
}

/** Finds the job that a caller reports for: one in which the caller has a process. */
export function createReportingJobs({
  hostRoot,
  jobOfPod,
  gpuJobs,
  nowSeconds,
}: ReportingJobsOptions): (caller: ReportCaller, job: string | null) => Promise<JobOwner | null> {
  const procRoot = gpuProcessRoot(hostRoot);
  const owners = createProcessOwners({
    procRoot,
    etcRoot: join(hostRoot, "etc"),
    podLogsRoot: join(hostRoot, "var/log/pods"),
    hostRoot,
    jobOfPod,
  });
  const known = new Map<number, Found>();

  async function look(pids: readonly number[]): Promise<readonly Work[]> {
    const processes = await owners.read(new Set(pids), new AbortController().signal);
    return unique([...processes.values()], (one) => one.pod ?? one.owner).filter(
      ({ owner }) => owner.kind !== "unknown",
    );
  }

  async function onGpus(job: string): Promise<JobOwner | undefined> {
    const pods = gpuJobs().filter(({ kind }) => kind === "kubernetes");
    const pids = pods.flatMap(({ processes }) => processes.map(({ pid }) => pid));
    return gpuJobs().find((one) => isJobCalled(one, job)) ?? called(await look(pids), job);
  }

  function workOf(user: number, maxAgeSeconds: number): Promise<readonly Work[]> {
    const before = known.get(user);
    if (before !== undefined && nowSeconds() - before.at < maxAgeSeconds) return before.work;
    if (known.size >= maxUsers) known.clear();
    const next = { at: nowSeconds(), work: look(processesOf(user, procRoot)) };
    known.set(user, next);
    return next.work;
  }

  return async ({ user, isOperator }, job) => {
    const anyJob = async (name: string): Promise<JobOwner | null> =>
      isOperator ? ((await onGpus(name)) ?? guessed(name)) : null;
    if (job !== null && (user === null || (isOperator && user === 0))) return await anyJob(job);
    if (user === null) return null;
    if (job === null) {
      const work = await workOf(user, rememberedSeconds);
      const own = unique(work, ({ owner }) => owner).map(({ owner }) => owner);
      // Most containers run as root, and few of them train.
      return onlyJob(
        user !== 0 ? own : own.filter((one) => one.kind === "user" || gpuJobs().some(isSame(one))),
      );
    }
    return (
      called(await workOf(user, rememberedSeconds), job) ??
      called(await workOf(user, lookAgainSeconds), job) ??
      (await anyJob(job))
    );
  };
}

function unique(work: readonly Work[], by: (one: Work) => JobOwner): readonly Work[] {
  return [...new Map(work.map((one) => [`${by(one).kind} ${by(one).id}`, one])).values()];
}

function called(work: readonly Work[], name: string): JobOwner | undefined {
  return work.find(({ owner, pod = owner }) => isJobCalled(owner, name) || isJobCalled(pod, name))?.owner;
}

function processesOf(user: number, procRoot: string): readonly number[] {
  const isOwn = (pid: number): boolean => {
    const found = statSync(join(procRoot, String(pid)), { throwIfNoEntry: false });
    return found?.uid === user;
  };
  const pids = readdirSync(procRoot).map(Number).filter(Number.isInteger);
  // The newest come last, and a trainer is newer than a session.
  return pids.filter(isOwn).slice(-maxProcesses);
}

function isSame({ kind, id }: JobOwner): (other: JobOwner) => boolean {
  return (other) => other.kind === kind && other.id === id;
}

/** What a user runs outside any job counts only where there is no job. */
function onlyJob(owners: readonly JobOwner[]): JobOwner | null {
  const jobs = owners.filter(({ kind }) => kind !== "user");
  const [first = null, second] = jobs.length === 0 ? owners : jobs;
  return second === undefined ? first : null;
}

/** Operators may report for a job that has no process here. */
function guessed(id: string): JobOwner {
  return { kind: /^\d+$/.test(id) ? "slurm" : "container", id, name: "", user: null };
}
