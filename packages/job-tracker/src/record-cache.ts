import { jobKey } from "@ringrift/jobs";
import { isInCrashLoop } from "@ringrift/jobs/internal";
import type { TrackedJob } from "./core/attempt.ts";
import { findPastJobs, findPrecedingAttempts, type JobHistorySources } from "./history/job-history.ts";
import { mergeRecords, type StoredJob } from "./history/job-records.ts";

/** Longer than the interval of every reader. */
const usedSeconds = 30;
/** Longer than any pause within a crash loop. */
const keptSeconds = 900;
/** Backfilled events and a rebuilt index change records without notice. */
const staleSeconds = 300;
/** Most scans cover only the recent period. At that period's interval, one covers all that was requested. */
const scanSeconds = { interval: 10, recent: 600 } as const;
const limits = { jobs: 70_000, failures: 50_000, events: 1000 } as const;

export interface CachedJob {
  /** The job's last attempts, and the earlier failures that a scan has found. Empty until they have been read. */
  records: readonly StoredJob[];
  failures: readonly StoredJob[];
  tracked?: TrackedJob;
  declinedId?: string;
  readAt: number;
  usedAt: number;
}

/** The records of the jobs that are in use. It follows the job events, so that no reader waits for the index. */
export class RecordCache {
  readonly jobs = new Map<string, CachedJob>();
  readonly #sources: JobHistorySources;
  readonly #nowSeconds: () => number;
  #seq: number | null = null;
  #requestedSince = Infinity;
  #scannedAt = -Infinity;
  #fullScan = { since: Infinity, at: -Infinity };

  constructor(sources: JobHistorySources, nowSeconds: () => number) {
    this.#sources = sources;
    this.#nowSeconds = nowSeconds;
  }

  /** Keeps the job in the cache. The next update reads a new one. */
  use(key: string): CachedJob {
    const job = this.jobs.get(key) ?? { records: [], failures: [], readAt: -Infinity, usedAt: 0 };
    job.usedAt = this.#nowSeconds();
    if (this.jobs.size < limits.jobs) this.jobs.set(key, job);
    return job;
  }

  /** Makes the next scan include the failures since this time. */
  requestFailures(since: number): void {
    this.#requestedSince = Math.min(this.#requestedSince, since);
  }

  /** @throws HistoryError */
  async update(wallSeconds: number): Promise<void> {
    const now = this.#nowSeconds();
    await this.#followEvents(wallSeconds);
    await this.#scanFailures(now, wallSeconds);
    for (const [key, { usedAt, readAt, records }] of this.jobs) {
      const isSettled = Number.isFinite(readAt) && !records.some(isInCrashLoop);
      if (now - usedAt > (isSettled ? usedSeconds : keptSeconds)) this.jobs.delete(key);
    }
    const due = [...this.jobs].filter(([, { readAt }]) => now - readAt > staleSeconds);
    if (due.length === 0) return;
    const moments = due.map(([key]) => [key, Number.MAX_SAFE_INTEGER] as const);
    const found = await findPrecedingAttempts(this.#sources, moments);
    for (const [index, [, job]] of due.entries())
      Object.assign(job, { records: mergeRecords(job.failures, found[index] ?? []), readAt: now });
  }

  async #followEvents(wallSeconds: number): Promise<void> {
    const { eventLog, projection } = this.#sources;
    await eventLog.opened;
    const { lastSeq } = eventLog;
    // `seq` is a time in milliseconds.
    const after = this.#seq ?? Math.floor((wallSeconds - keptSeconds) * 1000);
    const events = await eventLog.query({ names: projection.eventNames, after, limit: limits.events });
    for (const [key] of projection.spansOf(events)) this.use(key).readAt = -Infinity;
    this.#seq = Math.max(events.at(-1)?.seq ?? 0, events.length < limits.events ? lastSeq : 0);
  }

  /** Finds what the events do not: failures before this term, and those that later attempts of their job displace. */
  async #scanFailures(now: number, wallSeconds: number): Promise<void> {
    const requested = this.#requestedSince;
    if (requested === Infinity || now - this.#scannedAt < scanSeconds.interval) return;
    this.#requestedSince = Infinity;
    const hasLapsed = now - this.#scannedAt > usedSeconds;
    this.#scannedAt = now;
    const isFull =
      hasLapsed || requested < this.#fullScan.since || now - this.#fullScan.at >= scanSeconds.recent;
    const since = isFull ? requested : Math.max(requested, wallSeconds - scanSeconds.recent);
    const query = { since, failed: true, limit: limits.failures };
    const { records } = await findPastJobs(this.#sources, query, () => false, wallSeconds);
    if (isFull) this.#fullScan = { since, at: now };
    for (const [key, failures] of Map.groupBy(records, ({ job }) => jobKey(job, ""))) {
      const job = this.use(key);
      const earlier = isFull ? [] : job.failures.filter((each) => each.job.endedAt < since);
      job.failures = [...earlier, ...failures];
      if (mergeRecords(job.failures, job.records).length > job.records.length) job.readAt = -Infinity;
    }
  }
}
