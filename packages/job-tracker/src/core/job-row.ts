// core: pure
import { hasProgressed, nextLaunchDeadline } from "@ringrift/jobs/internal";
import type { JobRow } from "@ringrift/protocol";
import type { StoredJob } from "../history/job-records.ts";
import type { LiveAttempt } from "./attempt.ts";

/** The node's report and its record date the same exit up to this far apart. */
const sameEndSeconds = 3;

/** Adds why the job failed. Null if the row describes an earlier attempt, whose node still reports its end. */
export function withOutcome(row: JobRow, endedAt: number, records: readonly StoredJob[]): JobRow | null {
  if (records.some(({ job }) => job.restarts && (job.startedAt ?? 0) > endedAt)) return null;
  const own = records.findLast(
    ({ job }) => (job.startedAt ?? 0) < endedAt - 1 && endedAt <= job.endedAt + sameEndSeconds,
  );
  if (own === undefined) return row;
  const { outcome, failed, diagnosis, why, restarts } = own.job;
  const isExplained = failed === true && diagnosis?.verdict !== "unknown";
  return {
    ...row,
    ...(outcome && { outcome }),
    ...(isExplained && { failed: true, why, ...(restarts && { restarts }) }),
  };
}

/** Adds the restart count, and the checkpoint that the attempt inherits. */
export function withRestartCount(row: JobRow, live: LiveAttempt, { job: last }: StoredJob): JobRow {
  const before = live.retried?.job;
  // The GPU check can still list the processes of the attempt that has just ended.
  const own = (live.startedAt ?? 0) < last.endedAt ? (last.restarts ?? 0) : 0;
  const restarts = Math.max(before === undefined ? 0 : (before.restarts ?? 0) + 1, own);
  if (restarts === 0) return row;
  const checkpoint = row.progress?.checkpoint ?? before?.checkpoint ?? null;
  return { ...row, restarts, progress: row.progress && { ...row.progress, checkpoint } };
}

/** Whether the crash loop of this record is over: the next attempt has made progress, or none has started in time. */
export function hasLeftCrashLoop(
  last: StoredJob,
  live: LiveAttempt | undefined,
  wallSeconds: number,
): boolean {
  if (live?.running === undefined || live.retried !== last) return wallSeconds > nextLaunchDeadline(last);
  const { judged, nodes } = live.running;
  return hasProgressed(last, { ...judged, nodes, startedAt: live.startedAt }, wallSeconds);
}
