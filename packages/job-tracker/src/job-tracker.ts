import { jobFaults, jobKey, type RunningJob } from "@ringrift/jobs";
import { crashLoopFault, isHung, isInCrashLoop, JobCurves, JobSpeeds } from "@ringrift/jobs/internal";
import type { NodeHealth, OpenFault } from "@ringrift/protocol";
import { jobOfSubject, type Resolution } from "@ringrift/protocol/internal";
import type { EndedAttempt } from "./core/attempt.ts";
import { type JobProblem, jobResolution } from "./core/job-resolution.ts";
import { hasLeftCrashLoop } from "./core/job-row.ts";
import { planSampleRound, type SampleRound } from "./core/sample-round.ts";
import { stepAttempts, untracked } from "./core/step-attempts.ts";
import { HangEvents } from "./hang-events.ts";
import type { JobHistorySources } from "./history/job-history.ts";
import type { StoredJob } from "./history/job-records.ts";
import { RequeueRecords } from "./history/requeue-records.ts";
import { JobSnapshot } from "./job-snapshot.ts";
import { LostJobs } from "./lost-jobs.ts";
import { RecordCache } from "./record-cache.ts";
import type { TrackerOptions } from "./tracker-options.ts";

const updateSeconds = 3;
/** An agent records the end of a job well within this time. */
const evidenceSeconds = 40;
/** A problem that is not looked up for this long has recurred or is closed. */
const expirySeconds = 15;
const maxCrashLoops = 50;

/** Owns the attempts of all jobs. It derives them from node reports and events, so every server has them. */
export class JobTracker {
  readonly history: JobHistorySources;
  readonly requeues: RequeueRecords;
  readonly lostJobs: LostJobs;
  readonly speeds: JobSpeeds;
  readonly curves: JobCurves = new JobCurves();
  /** As of the last call of `evaluate`. */
  hung: readonly RunningJob[] = [];
  slow: readonly RunningJob[] = [];
  lastUpdate: Promise<void> = Promise.resolve();
  readonly #options: TrackerOptions;
  readonly #cache: RecordCache | undefined;
  readonly #provisional = new Map<string, { resolution: string; since: number; usedAt: number }>();
  #hangEvents: HangEvents | null = null;
  /** By job, the last attempt of each crash loop. */
  #crashLoops: ReadonlyMap<string, StoredJob> = new Map();
  #updating: Promise<void> | undefined;
  #updateAt = 0;
  #round: SampleRound = { keys: new Set(), batches: [] };

  constructor(options: TrackerOptions) {
    this.#options = options;
    this.history = options;
    this.requeues = new RequeueRecords(options.eventLog, options.wallSeconds);
    this.lostJobs = new LostJobs(options);
    this.speeds = new JobSpeeds(options.speedWindowSeconds);
    this.#cache = options.isServer ? new RecordCache(options, options.nowSeconds) : undefined;
  }

  snapshot(): JobSnapshot {
    const { nodes, nowSeconds, wallSeconds, requeueMode, requeueIntents } = this.#options;
    const [now, mode, intents] = [nowSeconds(), requeueMode(), requeueIntents()];
    return new JobSnapshot({
      ...{ nodes, now, aheadSeconds: wallSeconds() - now },
      ...{ cache: this.#cache, speeds: this.speeds, crashLoops: this.#crashLoops },
      requeueOf: ({ kind, id }) =>
        kind === "slurm"
          ? { mode, records: this.requeues.of(id), intents: intents.filter(({ job }) => job.id === id) }
          : { mode: "off", records: [], intents: [] },
    });
  }

  /** The faults of all jobs. An agent knows too little of a job to find any. */
  evaluate(nodes: readonly NodeHealth[]): readonly OpenFault[] {
    const { isServer, nowSeconds, wallSeconds } = this.#options;
    const snapshot = this.snapshot();
    const jobs = isServer ? snapshot.atRisk(nodes) : [];
    this.hung = jobs.filter(({ judged }) => isHung(judged));
    this.slow = jobs.filter(({ slowdown }) => slowdown?.cause);
    const loops = [...this.#crashLoops.values()].slice(0, maxCrashLoops);
    const found = jobFaults(jobs, snapshot.faultsOf, nowSeconds());
    return [...found, ...loops.map((last) => crashLoopFault(last, wallSeconds()))];
  }

  /** Call it every few seconds while the problem is not detected. Null while it waits for evidence. */
  resolutionOf(problem: JobProblem, snapshot: JobSnapshot): Resolution | null {
    const owner = jobOfSubject(problem.subject);
    if (owner === null)
      return { resolution: "removed", resolutionReason: "The workload cannot be identified." };
    const job = snapshot.job({ ...owner, user: null });
    const { isProvisional, ...result } = jobResolution(problem, job, job.facts);
    const [key, usedAt] = [`${problem.kind} ${problem.since} ${problem.subject}`, job.facts.now];
    const before = this.#provisional.get(key);
    const since = before?.resolution === result.resolution ? before.since : usedAt;
    this.#provisional.set(key, { resolution: result.resolution, since, usedAt });
    return isProvisional && usedAt - since < evidenceSeconds ? null : result;
  }

  /** Records that the leader will not restart this attempt. */
  decline({ id, record }: EndedAttempt): void {
    const cached = this.#cache?.jobs.get(jobKey(record.job, ""));
    if (cached !== undefined) cached.declinedId = id;
  }

  /** Extends the charts and speed histories when they are due. */
  sample(): void {
    const { isServer, orchestrator, nodes, nowSeconds } = this.#options;
    const now = nowSeconds();
    if (this.#round.batches.length === 0 && this.curves.isDue(now))
      this.#round = planSampleRound(nodes.all());
    const { keys, batches } = this.#round;
    const ids = batches.shift();
    if (ids === undefined) return;
    const jobs = new Map(this.snapshot().all(ids));
    this.curves.record(jobs, now, keys);
    // An agent cannot compare its ranks with those of other nodes.
    if (isServer)
      this.speeds.record(jobs, (node) => orchestrator.getNodeHealth(node)?.faults ?? [], now, keys);
  }

  /** Call it on a server after each evaluation. Only the leader records hangs and lost jobs. */
  tick(isLeader: boolean): void {
    const { nowSeconds, requeueMode } = this.#options;
    const now = nowSeconds();
    this.#hangEvents = isLeader ? (this.#hangEvents ?? new HangEvents(this.#options)) : null;
    this.#hangEvents?.step(this.hung, () => this.snapshot());
    if (isLeader) this.lostJobs.tick();
    // The leader reads them before each decision, and reports a failure.
    else if ((requeueMode() ?? "off") !== "off") this.requeues.update().catch(() => {});
    for (const [key, { usedAt }] of this.#provisional)
      if (now - usedAt > expirySeconds) this.#provisional.delete(key);
    if (this.#updating === undefined) void this.update();
  }

  /** Reads the changed records, unless they were read within the last seconds. A failure rejects only `lastUpdate`. */
  async update(): Promise<void> {
    if (this.#updating !== undefined) await this.#updating;
    const now = this.#options.nowSeconds();
    if (this.#cache === undefined || now < this.#updateAt) return this.#updating;
    this.lastUpdate = this.#update(this.#cache, now);
    this.#updating = this.lastUpdate.catch(() => {}).finally(() => (this.#updating = undefined));
    await this.#updating;
  }

  async #update(cache: RecordCache, now: number): Promise<void> {
    const { nodes, wallSeconds } = this.#options;
    this.#updateAt = now + updateSeconds;
    for (const { id, runs, endedJobs } of nodes.reports())
      for (const job of [...runs, ...endedJobs]) cache.use(jobKey(job, id));
    await cache.update(wallSeconds());
    const loops = new Map<string, StoredJob>();
    let snapshot: JobSnapshot | undefined;
    for (const [key, { records }] of cache.jobs) {
      const last = records.at(-1);
      if (last === undefined || !isInCrashLoop(last)) continue;
      snapshot ??= this.snapshot();
      const { live } = stepAttempts(untracked, snapshot.factsOf(last.job, records));
      if (!hasLeftCrashLoop(last, live, wallSeconds())) loops.set(key, last);
    }
    this.#crashLoops = loops;
  }
}
