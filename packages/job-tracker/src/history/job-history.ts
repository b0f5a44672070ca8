import { setTimeout as sleep } from "node:timers/promises";
import type { EventLog } from "@ringrift/history";
import {
  type JobFilter,
  type JobIndex,
  type JobMoment,
  type JobProjection,
  maxPreceding,
} from "@ringrift/history/internal";
import type { JobOwner, JobRow, PastJob, PastJobList } from "@ringrift/protocol";
import { jobUser } from "@ringrift/protocol/internal";
import { ArraySummary } from "./array-summary.ts";
import { jobMatcher, type StoredJob, userIndexName } from "./job-records.ts";

const jobHistorySeconds = 30 * 86_400;
export const maxPastJobs = 1000;
/** As many as an agent keeps, and as a server holds in memory. */
const maxScannedEvents = 10_000;
const momentsPerQuery = 1000;
/** Only the first update after an upgrade takes longer. */
const updateWaitMs = 3000;
/** Summarizing them takes about 2 s. */
const maxArrayAttempts = 200_000;

export interface PastJobQuery extends Partial<JobFilter> {
  /** A username, or a Kubernetes namespace. */
  readonly user?: string | undefined;
  readonly limit?: number | undefined;
  /** Ends a long search early, with a truncated result. */
  readonly signal?: AbortSignal | undefined;
}

export interface JobHistorySources {
  readonly eventLog: EventLog;
  readonly projection: JobProjection<StoredJob>;
  /** Absent on agents. */
  readonly index: JobIndex<StoredJob> | undefined;
}

type Found = Pick<PastJobList, "user" | "truncated" | "incomplete" | "recordedSince"> & {
  readonly records: readonly StoredJob[];
};

/** The attempts that have ended and match the query. Filters apply before the limit. */
export async function findPastJobs(
  sources: JobHistorySources,
  { limit = maxPastJobs, signal, user, ...query }: PastJobQuery,
  isOpen: (stored: StoredJob) => boolean,
  now: number,
): Promise<Found> {
  const name = query.name ?? (user === undefined ? undefined : userIndexName(user));
  const filter = { ...query, name, since: Math.max(query.since ?? 0, now - jobHistorySeconds) };
  await sources.eventLog.opened;
  const { coverage } = sources.eventLog;
  // A repair can finish during the query, and the query can reveal damage.
  const incompleteBefore = coverage.incomplete(filter.since);
  const stored: StoredJob[] = [];
  const isComplete = await search(sources, filter, (page) => {
    for (const each of page) if (belongsTo(each.job, user) && !isOpen(each)) stored.push(each);
    return stored.length <= limit && !signal?.aborted;
  });
  const incomplete = coverage.incomplete(filter.since) ?? incompleteBefore;
  const recordedSince = coverage.recordedSince();
  return {
    records: stored.slice(0, limit),
    ...(user !== undefined && { user }),
    truncated: stored.length > limit || !isComplete || incomplete !== undefined,
    ...(incomplete !== undefined && { incomplete }),
    ...(recordedSince > Math.max(0, filter.since) && { recordedSince }),
  };
}

/** Summarizes the Slurm job array that `name` identifies, if there is one. */
export async function findJobArray(
  sources: JobHistorySources,
  { name = "", user, signal }: PastJobQuery,
  running: () => readonly JobRow[],
  now: number,
): Promise<PastJobList["array"]> {
  if (!/^\d+$/.test(name)) return undefined;
  const summary = new ArraySummary(name);
  for (const job of running()) if (belongsTo(job, user)) summary.addRunning(job);
  const since = now - jobHistorySeconds;
  const wasCovered = isCovered(sources, since);
  let attempts = 0;
  const isComplete = await search(sources, { name, since }, (page) => {
    for (const each of page) if (belongsTo(each.job, user)) summary.addEnded(each);
    attempts += page.length;
    return attempts <= maxArrayAttempts && !signal?.aborted;
  });
  // An agent knows only its own node's tasks.
  return summary.result(
    !(isComplete && wasCovered && isCovered(sources, since)) || sources.index === undefined,
  );
}

/** Visits all matching attempts, oldest first. @returns Whether none can be missing. */
export async function scanPastJobs(
  sources: JobHistorySources,
  filter: JobFilter,
  isOpen: (stored: StoredJob) => boolean,
  visit: (job: PastJob) => void,
): Promise<boolean> {
  const wasCovered = isCovered(sources, filter.since);
  const isComplete = await scanIndex(sources, filter, "asc", (page) => {
    for (const each of page) if (!isOpen(each)) visit(each.job);
    return true;
  });
  return isComplete === true && wasCovered && isCovered(sources, filter.since);
}

function belongsTo(job: JobOwner, user: string | undefined): boolean {
  return user === undefined || jobUser(job) === user;
}

/** For each moment, the job's last few attempts before it, oldest first. Without an index, only recent ones are found. */
export async function findPrecedingAttempts(
  { index, projection, eventLog }: JobHistorySources,
  moments: readonly JobMoment[],
): Promise<readonly (readonly StoredJob[])[]> {
  try {
    if (index?.preceding !== undefined && (await isUpdated(index))) {
      const found: (readonly StoredJob[])[] = [];
      for (let from = 0; from < moments.length; from += momentsPerQuery)
        found.push(...(await index.preceding(moments.slice(from, from + momentsPerQuery))));
      return found;
    }
  } catch {
    // The store reports its own problem.
  }
  const events = await eventLog
    .query({ names: projection.eventNames, limit: maxScannedEvents })
    .catch(() => eventLog.newest);
  const records = Map.groupBy(projection.compose(events), ({ key }) => key);
  return moments.map(([key, before]) =>
    (records.get(key) ?? [])
      .filter(({ endedAt }) => endedAt < before)
      .slice(-maxPreceding)
      .map(({ body }) => body),
  );
}

/** False while the index is being built. @throws HistoryError */
async function isUpdated(index: JobIndex<StoredJob>): Promise<boolean> {
  const waiting = new AbortController();
  try {
    const timeout = sleep(updateWaitMs, false, { signal: waiting.signal, ref: false });
    return await Promise.race([index.update().then(() => true), timeout]);
  } finally {
    waiting.abort();
  }
}

function isCovered({ eventLog }: JobHistorySources, since: number): boolean {
  return eventLog.coverage.incomplete(since) === undefined;
}

/** Returns false to stop. */
type PageVisitor = (page: readonly StoredJob[]) => boolean;

/** Visits the matches, newest first. @returns Whether all were visited. */
async function search(sources: JobHistorySources, filter: JobFilter, visit: PageVisitor): Promise<boolean> {
  return (await scanIndex(sources, filter, "desc", visit)) ?? (await scanEvents(sources, filter, visit));
}

/** Null if nothing was visited, because the index is being built or is unusable. */
async function scanIndex(
  { index }: JobHistorySources,
  filter: JobFilter,
  order: "asc" | "desc",
  visit: PageVisitor,
): Promise<boolean | null> {
  if (index === undefined) return null;
  let hasVisited = false;
  try {
    if (!(await isUpdated(index))) return null;
    for await (const page of index.scan(filter, order)) {
      hasVisited = true;
      if (!visit(page)) return false;
    }
    return true;
  } catch {
    // The store reports its own problem.
    return hasVisited ? false : null;
  }
}

async function scanEvents(
  { eventLog, projection, index }: JobHistorySources,
  filter: JobFilter,
  visit: PageVisitor,
): Promise<boolean> {
  const events = await eventLog.query({
    names: projection.eventNames,
    since: filter.since,
    limit: maxScannedEvents,
  });
  const stored = projection
    .compose(events)
    .filter(jobMatcher(filter))
    .sort((a, b) => b.endedAt - a.endedAt)
    .map(({ body }) => body);
  // If the index failed, so may have the events on disk.
  return visit(stored) && index === undefined && events.length < maxScannedEvents;
}
