import { jobKey } from "@ringrift/jobs";
import type { EndedAttempt } from "./core/attempt.ts";
import { findPrecedingAttempts, type PastJobQuery } from "./history/job-history.ts";
import type { StoredJob } from "./history/job-records.ts";
import type { JobTracker } from "./job-tracker.ts";

/** The attempts behind the results of a history query that have a diagnosis. Most are too old to be tracked. */
export async function pastAttempts(
  tracker: JobTracker,
  found: readonly StoredJob[],
  { failed, nodes, until }: PastJobQuery,
): Promise<ReadonlyMap<StoredJob, EndedAttempt>> {
  const jobs = [...Map.groupBy(found.toReversed(), ({ job }) => jobKey(job, ""))].filter(([, records]) =>
    records.some(({ job }) => job.diagnosis),
  );
  if (jobs.length === 0) return new Map();
  // The response reports an unreadable history.
  await tracker.requeues.update().catch(() => {});
  const hidesAttempts = [failed, nodes, until].some((filter) => filter !== undefined);
  const moments = jobs.map(([key]) => [key, Number.MAX_SAFE_INTEGER] as const);
  const latest = hidesAttempts ? await findPrecedingAttempts(tracker.history, moments) : [];
  const snapshot = tracker.snapshot();
  const attempts = jobs.flatMap(([, records], index) => {
    const { job } = records.at(-1) as StoredJob;
    const later = latest[index]?.filter((each) => each.job.endedAt > job.endedAt) ?? [];
    return snapshot.endedAttempts(job, [...records, ...later]);
  });
  return new Map(attempts.map((attempt) => [attempt.record, attempt]));
}
