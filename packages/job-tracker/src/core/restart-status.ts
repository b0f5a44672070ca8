// core: pure
import { type Launch, restartedAttempt } from "@ringrift/jobs/internal";
import { isAboutAttempt, isRequeued, type JobAdviceState } from "@ringrift/presentation/internal";
import { failureWindowSeconds, isSameTime, type RequeueRecord } from "@ringrift/protocol/internal";
import type { StoredJob } from "../history/job-records.ts";
import type { JobFacts, Restart } from "./attempt.ts";
import { fatalFault } from "./fatal-fault.ts";

/** A failure's notification waits at most this long for the decision. */
const decisionSeconds = 180;

export type LaterLaunch = Pick<Launch, "startedAt" | "nodes" | "command">;

/** @param later The attempts that followed it. */
export function restartStatus(
  { id, startedAt, record }: { id?: string; startedAt: number | null; record?: StoredJob },
  later: readonly LaterLaunch[],
  facts: JobFacts,
): Restart {
  const { mode, intents, declinedId } = facts.requeue;
  const period = { startedAt, endedAt: record?.job.endedAt ?? null };
  const decisions = currentDecisions(record ? { ...facts, running: undefined } : facts);
  const decision = decisions.findLast((each) => isAboutAttempt(each, period));
  // The replicated intent precedes the event.
  const isOwnRequeue =
    isRequeued(decision) || intents.some((each) => each.stage !== "planned" && isAboutAttempt(each, period));
  const status = (restart: Restart["restart"]): Restart => ({ restart, isOwnRequeue, decision });
  if (isOwnRequeue || record?.job.isRequeued) return status("requeued");
  if (later.some((next) => record === undefined || isRelaunch(record, next))) return status("relaunched");
  const isCandidate = record?.interruption !== undefined && later.length === 0 && mode !== "off";
  const ageSeconds = facts.now + facts.aheadSeconds - (period.endedAt ?? 0);
  return status(isCandidate && id !== declinedId && ageSeconds < decisionSeconds ? "undecided" : "none");
}

/** The input of the advice planner. */
export function endedJobAdviceState(
  { job, awaitsScheduler }: StoredJob,
  { restart, decision }: Partial<Restart> = {},
): JobAdviceState {
  // Slurm announces these two ends in the job's output.
  const isOpen = awaitsScheduler && job.outcome !== "timed_out" && job.outcome !== "canceled";
  return {
    isRunning: false,
    decision,
    hasLaterAttempt: restart === "requeued" || restart === "relaunched",
    isUndecided: restart === "undecided" && decision?.state !== "refused" && decision?.state !== "advised",
    unendedJob: job.kind === "slurm" && isOpen ? (job.arrayId ?? job.id) : undefined,
  };
}

/** A batch script can continue with another program, and one user's runs outside a scheduler need not be related. */
function isRelaunch(record: StoredJob, next: LaterLaunch): boolean {
  const { job, command, leftAllocation = false } = record;
  if (job.kind === "user") return restartedAttempt([record], next) !== undefined;
  return leftAllocation || !command || !next.command || command === next.command;
}

/** The decisions about a job's automatic restarts, oldest first, without announcements that no longer hold. */
export function currentDecisions({
  requeue,
  running,
  faultsOf,
  now,
  aheadSeconds,
}: JobFacts): readonly RequeueRecord[] {
  return requeue.records.filter(({ state, at, since }) => {
    if (state !== "scheduled" && state !== "waiting") return true;
    if (requeue.mode !== "act") return false;
    if (running === undefined) return state === "waiting" && now + aheadSeconds - at < failureWindowSeconds;
    const { judged } = running;
    const fatal = fatalFault(running, faultsOf, now);
    const stuckSince = judged.motion === "stuck" ? judged.since : null;
    const stoppedAt = fatal === null || fatal.certainty === "doubtful" ? stuckSince : fatal.since;
    return stoppedAt !== null && isSameTime(stoppedAt + aheadSeconds, since);
  });
}
