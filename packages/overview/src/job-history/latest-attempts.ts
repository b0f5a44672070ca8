import { jobKey, runningJobs } from "@ringrift/jobs";
import {
  crashLoopFault,
  hasProgressed,
  isInCrashLoop,
  type Launch,
  nextLaunchDeadline,
  restartedAttempt,
} from "@ringrift/jobs/internal";
import type { JobRow, NodeHealth, OpenFault, PastJob } from "@ringrift/protocol";
import { findPrecedingAttempts, type JobHistorySources } from "./job-history.ts";
import type { StoredJob } from "./job-records.ts";

const intervalSeconds = 3;
/** Longer than any pause within a crash loop. */
const keptSeconds = 900;
/** Backfilled events and a rebuilt index change records without notice. */
const staleSeconds = 300;
const maxJobs = 20_000;
const maxPerRefresh = 1000;
const maxCrashLoops = 50;

interface Entry {
  attempts: readonly StoredJob[];
  readAt: number;
  wantedAt: number;
}

/** The last attempts of the jobs that are listed or have just ended, for restart counts and crash loops. */
export class LatestAttempts {
  readonly #sources: JobHistorySources;
  readonly #entries = new Map<string, Entry>();
  /** By job, the last attempt of each crash loop. */
  #loops: ReadonlyMap<string, StoredJob> = new Map();
  #seq: number | null = null;
  #dueAt = 0;

  constructor(sources: JobHistorySources) {
    this.#sources = sources;
  }

  /** Does nothing while a refresh is running, or is not due. */
  async refresh(nodes: () => readonly NodeHealth[], now: number, wallSeconds: number): Promise<void> {
    if (now < this.#dueAt) return;
    this.#dueAt = Number.POSITIVE_INFINITY;
    try {
      for (const { id, runs, endedJobs } of nodes())
        for (const job of [...runs, ...endedJobs]) this.#want(jobKey(job, id), now);
      await this.#followEvents(now, wallSeconds);
      await this.#read(now);
      this.#loops = this.#findLoops(nodes, now, wallSeconds);
    } catch {
      // The store reports its own problem.
    } finally {
      this.#dueAt = now + intervalSeconds;
    }
  }

  faults(wallSeconds: number): readonly OpenFault[] {
    return [...this.#loops.values()].slice(0, maxCrashLoops).map((last) => crashLoopFault(last, wallSeconds));
  }

  /**
   * Adds what the job's records say: its restarts, its checkpoint, and why it failed.
   *
   * @returns Null if the row describes an earlier attempt, whose node still reports its end.
   */
  addTo(row: JobRow): JobRow | null {
    const nodes = row.nodes.map(({ node }) => node);
    const key = jobKey(row, nodes[0] ?? "");
    const attempts = this.#entries.get(key)?.attempts ?? [];
    if (attempts.length === 0) return row;
    const { startedAt, endedAt, progress } = row;
    if (endedAt !== null) {
      if (attempts.some(({ job }) => job.restarts && (job.startedAt ?? 0) > endedAt)) return null;
      const own = attempts.findLast(
        ({ job }) => (job.startedAt ?? 0) < endedAt - 1 && endedAt <= job.endedAt + intervalSeconds,
      )?.job;
      return own === undefined ? row : withOutcome(row, own);
    }
    const before = restartedAttempt(attempts, { ...row, nodes })?.job;
    // The GPU check can still list the processes of the attempt that has just ended.
    const last = attempts.at(-1)?.job;
    const own = last !== undefined && (startedAt ?? 0) < last.endedAt ? last.restarts : 0;
    const restarts = Math.max(before === undefined ? 0 : (before.restarts ?? 0) + 1, own ?? 0);
    if (restarts === 0) return row;
    return {
      ...row,
      restarts,
      ...(this.#loops.has(key) && { isCrashLooping: true }),
      progress: progress && { ...progress, checkpoint: progress.checkpoint ?? before?.checkpoint ?? null },
    };
  }

  #want(key: string, now: number): Entry {
    const entry = this.#entries.get(key) ?? { attempts: [], readAt: Number.NEGATIVE_INFINITY, wantedAt: now };
    entry.wantedAt = now;
    if (this.#entries.size < maxJobs) this.#entries.set(key, entry);
    return entry;
  }

  async #followEvents(now: number, wallSeconds: number): Promise<void> {
    const { eventLog, projection } = this.#sources;
    await eventLog.opened;
    const { lastSeq } = eventLog;
    // `seq` is a time in milliseconds.
    const after = this.#seq ?? Math.floor((wallSeconds - keptSeconds) * 1000);
    const events = await eventLog.query({ names: projection.eventNames, after, limit: maxPerRefresh });
    for (const [key] of projection.spansOf(events)) this.#want(key, now).readAt = Number.NEGATIVE_INFINITY;
    this.#seq = Math.max(events.at(-1)?.seq ?? 0, events.length < maxPerRefresh ? lastSeq : 0);
  }

  async #read(now: number): Promise<void> {
    for (const [key, { wantedAt, readAt, attempts }] of this.#entries) {
      const isSettled = Number.isFinite(readAt) && !attempts.some(isInCrashLoop);
      if (now - wantedAt > (isSettled ? 0 : keptSeconds)) this.#entries.delete(key);
    }
    const due = [...this.#entries]
      .filter(([, { readAt }]) => now - readAt > staleSeconds)
      .slice(0, maxPerRefresh);
    if (due.length === 0) return;
    const found = await findPrecedingAttempts(
      this.#sources,
      due.map(([key]) => [key, Number.MAX_SAFE_INTEGER]),
    );
    for (const [index, [, entry]] of due.entries())
      Object.assign(entry, { attempts: found[index] ?? [], readAt: now });
  }

  #findLoops(
    nodes: () => readonly NodeHealth[],
    now: number,
    wallSeconds: number,
  ): ReadonlyMap<string, StoredJob> {
    const loops = new Map<string, StoredJob>();
    for (const [key, { attempts }] of this.#entries) {
      const last = attempts.at(-1);
      if (last !== undefined && isInCrashLoop(last)) loops.set(key, last);
    }
    if (loops.size === 0) return loops;
    const running = runningJobs(
      nodes().filter(({ id, runs }) => runs.some((run) => loops.has(jobKey(run, id)))),
      now,
    );
    for (const [key, last] of loops) {
      const job = running.get(key);
      const next: Launch | undefined = job && {
        ...job.judged,
        nodes: job.nodes,
        command: job.command,
        startedAt: (job.run.startedAt ?? now) + wallSeconds - now,
      };
      const isRestarted = next !== undefined && restartedAttempt([last], next) !== undefined;
      if (isRestarted ? hasProgressed(last, next, wallSeconds) : wallSeconds > nextLaunchDeadline(last))
        loops.delete(key);
    }
    return loops;
  }
}

function withOutcome(row: JobRow, { outcome, failed, diagnosis, why, restarts }: PastJob): JobRow {
  const isExplained = failed === true && diagnosis?.verdict !== "unknown";
  return {
    ...row,
    ...(outcome && { outcome }),
    ...(isExplained && { failed: true, why, ...(restarts && { restarts }) }),
  };
}
