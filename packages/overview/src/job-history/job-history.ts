import { setTimeout as sleep } from "node:timers/promises";
import type { EventLog } from "@ringrift/history";
import type { JobFilter, JobIndex, JobProjection } from "@ringrift/history/internal";
import type { PastJobList } from "@ringrift/protocol";
import { matchesJob, type StoredJob } from "./job-records.ts";

const jobHistorySeconds = 30 * 86_400;
export const maxPastJobs = 1000;
/** As many as an agent keeps, and as a server holds in memory. */
const maxScannedEvents = 10_000;
/** Only the first update after an upgrade takes longer. */
const updateWaitMs = 3000;

export interface PastJobQuery extends Partial<JobFilter> {
  readonly limit?: number | undefined;
}

export interface JobHistorySources {
  readonly eventLog: EventLog;
  readonly projection: JobProjection<StoredJob>;
  /** Absent on agents. */
  readonly index: JobIndex<StoredJob> | undefined;
}

type Found = Pick<PastJobList, "jobs" | "truncated" | "incomplete" | "recordedSince">;

/** The attempts that have ended and match the query. Filters apply before the limit. */
export async function findPastJobs(
  sources: JobHistorySources,
  { limit = maxPastJobs, ...query }: PastJobQuery,
  isOpen: (stored: StoredJob) => boolean,
  now: number,
): Promise<Found> {
  const filter = { ...query, since: Math.max(query.since ?? 0, now - jobHistorySeconds) };
  await sources.eventLog.opened;
  const { coverage } = sources.eventLog;
  // A repair can finish during the query, and the query can reveal damage.
  const incompleteBefore = coverage.incomplete(filter.since);
  const { stored, isComplete } =
    (await fromIndex(sources.index, filter, limit + 1, isOpen)) ??
    (await fromEvents(sources, filter, isOpen));
  const incomplete = coverage.incomplete(filter.since) ?? incompleteBefore;
  const recordedSince = coverage.recordedSince();
  return {
    jobs: stored.slice(0, limit).map(({ job }) => job),
    truncated: stored.length > limit || !isComplete || incomplete !== undefined,
    ...(incomplete !== undefined && { incomplete }),
    ...(recordedSince > Math.max(0, filter.since) && { recordedSince }),
  };
}

interface Matches {
  readonly stored: readonly StoredJob[];
  readonly isComplete: boolean;
}

/** Null while the index is being built, or cannot be written. */
async function fromIndex(
  index: JobHistorySources["index"],
  filter: JobFilter,
  wanted: number,
  isOpen: (stored: StoredJob) => boolean,
): Promise<Matches | null> {
  if (index === undefined) return null;
  const waiting = new AbortController();
  try {
    const timeout = sleep(updateWaitMs, false, { signal: waiting.signal, ref: false });
    if (!(await Promise.race([index.update().then(() => true), timeout]))) return null;
    const stored: StoredJob[] = [];
    for (let offset = 0; stored.length < wanted; offset += wanted) {
      const page = await index.find(filter, offset, wanted);
      stored.push(...page.filter((each) => !isOpen(each)));
      if (page.length < wanted) break;
    }
    return { stored, isComplete: true };
  } catch {
    // The store reports its own problem.
    return null;
  } finally {
    waiting.abort();
  }
}

async function fromEvents(
  { eventLog, projection, index }: JobHistorySources,
  filter: JobFilter,
  isOpen: (stored: StoredJob) => boolean,
): Promise<Matches> {
  const events = await eventLog.query({
    names: projection.eventNames,
    since: filter.since,
    limit: maxScannedEvents,
  });
  const stored = projection
    .compose(events)
    .filter((record) => matchesJob(record, filter) && !isOpen(record.body))
    .sort((a, b) => b.endedAt - a.endedAt)
    .map(({ body }) => body);
  // If the index failed, so may have the events on disk.
  return { stored, isComplete: index === undefined && events.length < maxScannedEvents };
}
