// core: pure

import type { OpenFault } from "@ringrift/protocol";
import type { JobSlowdown } from "@ringrift/protocol/internal";
import type { JobKeys } from "../job-key.ts";
import type { RunningJob } from "../running-jobs.ts";
import { leadingLog } from "../runs/logged-progress.ts";
import { isAlive, type JobRun, type PlacedRank, stepsToStart } from "../runs/placed-rank.ts";
import { SpeedHistory } from "./speed-history.ts";
import type { StepSample } from "./speed-windows.ts";

const maxJobs = 25_000;
/** They are replicated every second. */
const maxSlowdowns = 500;
/** A job's history outlasts a restart of its agents. */
const retentionSeconds = 600;
/** Without a step for this long, and outside a marked pause, the speed is unknown. */
const staleSeconds = 1800;

type Jobs = ReadonlyMap<string, RunningJob>;

/** The current and the usual speed of all running jobs. Every server measures them, and the leader's slowdowns prevail. */
export class JobSpeeds {
  readonly #histories = new Map<string, SpeedHistory>();
  readonly #seenAt = new Map<string, number>();
  #slowdowns = new Map<string, JobSlowdown>();
  readonly #windowSeconds: number;

  constructor(windowSeconds: number) {
    this.#windowSeconds = windowSeconds;
  }

  /** Call it about as often as agents report. */
  record(
    jobs: Jobs,
    faultsOf: (node: string) => readonly OpenFault[],
    now: number,
    running: JobKeys = jobs,
  ): void {
    this.#expire(running, now);
    for (const [job, { run, owner }] of jobs) {
      const ranks = run.ranks.filter(isAlive);
      const sample = owner.kind === "unknown" ? null : sampleOf(run, ranks, now);
      const history = sample && this.#historyOf(job, run, now);
      const window = sample && history?.windows.add(sample, ranks, this.#windowSeconds);
      if (!history || !window) continue;
      const slowdown = history.next(this.#slowdownOf(job, run), window, { job, ranks, faultsOf, now });
      this.#store(job, hasOneSpeed(run) ? slowdown : null);
    }
  }

  hasCause(job: string): boolean {
    return this.#slowdowns.get(job)?.cause != null;
  }

  /** In the order of the ranks; null where unknown. */
  loaderShares(job: string, ranks: readonly PlacedRank[]): readonly (number | null)[] {
    return this.#histories.get(job)?.loaderShares(ranks) ?? [];
  }

  /** @param aheadSeconds By how much the wall clock is ahead of `now`. */
  toReplicate(aheadSeconds: number): readonly JobSlowdown[] {
    return Array.from(this.#slowdowns.values(), (each) => ({
      ...each,
      since: Math.round(each.since + aheadSeconds),
    }));
  }

  adopt(slowdowns: readonly JobSlowdown[], aheadSeconds: number): void {
    this.#slowdowns = new Map(
      slowdowns.map((each) => [each.job, { ...each, since: each.since - aheadSeconds }]),
    );
  }

  /** Adds the speed to a job. */
  addTo(key: string, job: RunningJob, now: number): RunningJob {
    const { run, judged } = job;
    const found = this.#histories.get(key);
    const history = found && !hasRestarted(run, found.createdAt) ? found : undefined;
    const slowdown = this.#slowdownOf(key, run);
    const measured = slowdown ?? history?.speed();
    const recoveredAt = history?.recoveredAt ?? null;
    if (!measured || !hasCurrentSpeed(job, now)) return recoveredAt === null ? job : { ...job, recoveredAt };
    const cause = slowdown?.cause;
    const speed = {
      stepsPerMinute: 60 / measured.stepSeconds,
      usualStepsPerMinute: 60 / measured.usualStepSeconds,
      slowSince: slowdown?.since ?? null,
      cause: cause
        ? { kind: cause.kind, node: cause.node, rank: cause.rank, text: cause.text, evidence: cause.evidence }
        : null,
    };
    // The job's own average lags behind a slowdown, and would contradict its percentage.
    const stepsPerMinute = slowdown && judged.stepsPerMinute ? speed.stepsPerMinute : judged.stepsPerMinute;
    return {
      ...job,
      judged: { ...judged, stepsPerMinute, speed },
      recoveredAt,
      ...(slowdown && { slowdown }),
    };
  }

  #slowdownOf(job: string, run: JobRun): JobSlowdown | null {
    const slowdown = this.#slowdowns.get(job);
    return slowdown === undefined || hasRestarted(run, slowdown.since) ? null : slowdown;
  }

  #historyOf(job: string, run: JobRun, now: number): SpeedHistory | undefined {
    const known = this.#histories.get(job);
    const isDue =
      known === undefined
        ? this.#histories.size < maxJobs
        : // Short-lived GPU processes would grow its windows without limit.
          hasRestarted(run, known.createdAt) ||
          known.windows.size > 4 * Math.max(run.world ?? 0, run.ranks.length, 64);
    if (isDue) this.#histories.set(job, new SpeedHistory(now));
    return this.#histories.get(job);
  }

  #store(job: string, slowdown: JobSlowdown | null): void {
    if (slowdown === null) this.#slowdowns.delete(job);
    else this.#slowdowns.set(job, slowdown);
    if (this.#slowdowns.size > maxSlowdowns)
      this.#slowdowns.delete(
        [...this.#slowdowns.values()].findLast(({ cause }) => cause === null)?.job ?? job,
      );
  }

  #expire(jobs: JobKeys, now: number): void {
    for (const job of [...this.#histories.keys(), ...this.#slowdowns.keys()])
      if (jobs.has(job) || !this.#seenAt.has(job)) this.#seenAt.set(job, now);
    for (const [job, at] of this.#seenAt)
      if (now - at > retentionSeconds)
        for (const table of [this.#histories, this.#slowdowns, this.#seenAt]) table.delete(job);
  }
}

function hasRestarted(run: JobRun, since: number): boolean {
  const running = run.ranks.filter(({ process }) => process !== "ended");
  const reporting = running.filter(({ progress }) => progress !== null);
  return (reporting.length > 0 ? reporting : running).every(
    ({ startedAt = run.startedAt }) => (startedAt ?? 0) > since,
  );
}

/** False for independent runs under one job ID. */
function hasOneSpeed(run: JobRun): boolean {
  const numbers = run.ranks
    .filter(isAlive)
    .flatMap(({ rank, progress }) => (progress === null ? [] : [rank]));
  return numbers.length <= 1 || (run.isOneRun && new Set(numbers).size === numbers.length);
}

function hasCurrentSpeed({ run, judged: { motion, stepAt } }: RunningJob, now: number): boolean {
  if (stepAt === null || motion === "stuck" || motion === "may_be_stuck" || !hasOneSpeed(run)) return false;
  return motion === "checkpoint" || motion === "evaluation" || now - stepAt <= staleSeconds;
}

function sampleOf(run: JobRun, ranks: readonly PlacedRank[], now: number): StepSample | null {
  const log = leadingLog(run, now);
  if (log?.stepAt != null) {
    const pausedUntil = Math.max(log.pausedUntil ?? 0, log.checkpoint?.at ?? 0);
    return { source: log.node, steps: log.advanced, at: log.stepAt, isPaused: false, pausedUntil };
  }
  const first = ranks.find(({ progress }) => progress !== null);
  if (first?.progress?.stepAt == null || first.progress.steps < stepsToStart) return null;
  const all = ranks.flatMap(({ progress }) => progress ?? []);
  return {
    source: `${first.node} ${first.pid}`,
    steps: first.progress.step,
    at: first.progress.stepAt,
    isPaused: all.some(
      ({ phase, loaderSeconds }) =>
        phase === "checkpoint" || phase === "evaluation" || loaderSeconds === null,
    ),
    pausedUntil: all.reduce((latest, { pausedUntil }) => Math.max(latest, pausedUntil ?? 0), 0),
  };
}
