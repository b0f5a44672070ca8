import { attemptTimeline, hasCurrentDecision, type TimelineAttempt } from "@ringrift/presentation/internal";
import type { JobOwner, JobRow, PastJobList } from "@ringrift/protocol";
import { fetchRequeue, type RequeueStatus } from "../ask/job-requeue.ts";
import type { CommandLine } from "../command-line.ts";
import { attemptsScreen, coverageScreen } from "../screens/attempts-screen.ts";
import { wrap } from "../screens/table.ts";

interface AttemptsQuery {
  readonly job: JobOwner;
  readonly running: JobRow | null;
  /** May include other jobs. */
  readonly past: PastJobList | null;
  readonly now: number;
  readonly all: boolean;
}

interface AttemptsAnswer {
  readonly json: {
    readonly attempts: readonly TimelineAttempt[];
    readonly attemptsTruncated: boolean;
    readonly requeue: RequeueStatus | undefined;
  };
  readonly blocks: readonly string[];
}

/** The timeline and the restart coverage in `ringrift job ID`. */
export async function jobAttempts(
  line: CommandLine,
  { job, running, past, now, all }: AttemptsQuery,
): Promise<AttemptsAnswer> {
  const requeue = await fetchRequeue(line, job);
  const ended = past?.jobs.filter(({ kind, id }) => kind === job.kind && id === job.id) ?? [];
  const attempts = attemptTimeline({ ended, running, records: requeue?.records ?? [] }, now);
  const isTruncated = past?.truncated === true || (attempts[0]?.number ?? 1) > 1;
  const timeline = attemptsScreen(attempts, now, { all, isTruncated });
  const blocks = [
    timeline,
    timeline && wrap(requeue?.incomplete ?? "", 0),
    requeue?.coverage && !hasCurrentDecision(attempts) ? coverageScreen(requeue.coverage) : "",
  ];
  return { json: { attempts, attemptsTruncated: isTruncated, requeue }, blocks: blocks.filter(Boolean) };
}
