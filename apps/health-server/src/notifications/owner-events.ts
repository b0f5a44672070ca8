// core: pure

import { type EndedAttempt, endedJobAdviceState } from "@ringrift/job-tracker/internal";
import type { RunningJob } from "@ringrift/jobs";
import { crashLoopRestarts, runningJobPlan } from "@ringrift/jobs/internal";
import type { OwnerFailure, OwnerProblem } from "@ringrift/notify/internal";
import { endedJobState, planJobAdvice } from "@ringrift/presentation/internal";
import type { JobOwner, OpenFault, PastJob } from "@ringrift/protocol";
import {
  arrayIdOf,
  type JobAdvice,
  jobText,
  type OwnerEvent,
  ownerStep,
  type RequeueRecord,
  shellWord,
} from "@ringrift/protocol/internal";

/** The other nodes' records and the scheduler's final state usually arrive within this time. */
const settleSeconds = { complete: 20, withoutScheduler: 60 } as const;
const maxEvidence = 4;

export interface Recipient {
  readonly user: string;
  /** Whether the API can be read without a token. */
  readonly mayRead: boolean;
}

function identify(job: JobOwner): Pick<OwnerEvent, "job" | "name" | "array"> {
  return { job: job.arrayId ?? job.id, name: job.name, array: arrayIdOf(job) };
}

function detailsAdvice(job: JobOwner, { mayRead }: Recipient): readonly JobAdvice[] {
  return mayRead
    ? [ownerStep("task", "Show the details.", `ringrift job ${shellWord(identify(job).job)}`)]
    : [];
}

/** @param nodeFault The node fault that explains the problem. */
export function ownerProblem(
  job: RunningJob,
  fault: OpenFault,
  nodeFault: string | undefined,
  recipient: Recipient,
  wallSeconds: number,
): OwnerProblem {
  const { owner, judged } = job;
  const event: OwnerEvent = {
    ...identify(owner),
    type: fault.kind === "loss_invalid" ? "invalid_loss" : fault.kind === "job_slow" ? "slow" : "hang",
    at: Math.round(wallSeconds - fault.ageSeconds),
    summary: fault.summary,
    cause: nodeFault ?? judged.speed?.cause?.kind ?? fault.kind,
    details: [
      ...(nodeFault ? [`Node fault: ${nodeFault}`] : []),
      ...(fault.evidence ? [`Evidence: ${fault.evidence}`] : []),
    ],
    advice: [...runningJobPlan(job, "owner"), ...detailsAdvice(owner, recipient)],
  };
  return { user: recipient.user, subject: fault.subject, event };
}

export function ownerFailure(attempt: EndedAttempt, recipient: Recipient, wallSeconds: number): OwnerFailure {
  const { job, meeting, awaitsScheduler } = attempt.record;
  const diagnosis = attempt.verdict;
  const { why, endedAt, restartsWithoutProgress: restarts = 0 } = job;
  const state = endedJobAdviceState(attempt.record, attempt);
  const isRestarted = state.hasLaterAttempt;
  // The failure that ends a known crash loop is news.
  const isLoop = restarts === crashLoopRestarts || (restarts > crashLoopRestarts && isRestarted);
  const failed =
    restarts >= crashLoopRestarts
      ? `failed in a crash loop (${restarts} restarts without progress)`
      : outcomeText(job);
  const outcome =
    attempt.restart === "requeued" && !isLoop
      ? "was requeued"
      : `${failed}${isRestarted ? " and was restarted" : ""}`;
  const event: OwnerEvent = {
    ...identify(job),
    type: isLoop ? "crash_loop" : isRestarted ? "restarted" : endType(attempt),
    at: endedAt,
    summary: `${jobText(job)} ${outcome}${why === "" ? "" : `: ${why}`}`,
    title: diagnosis && `${jobText(job)} ${outcome}: ${diagnosis.summary}`,
    verdict: diagnosis?.verdict ?? "unknown",
    cause: `${diagnosis?.verdict} ${diagnosis?.kind}`,
    details: failureDetails(job),
    advice: [...planJobAdvice(diagnosis?.advice ?? [], state, "owner"), ...detailsAdvice(job, recipient)],
  };
  return {
    user: recipient.user,
    subject: `job:${job.kind}:${job.id}`,
    run: job.kind === "user" ? (meeting ?? job.nodes[0] ?? "") : "",
    startedAt: job.startedAt ?? endedAt,
    isDistributed: job.nodes.length > 1,
    isSettled:
      attempt.restart !== "undecided" &&
      wallSeconds - endedAt >=
        settleSeconds[awaitsScheduler && !isRestarted ? "withoutScheduler" : "complete"],
    // The notification of the automatic restart replaces this one.
    isMuted: attempt.isOwnRequeue,
    event,
  };
}

const requeueTypes: Readonly<Record<RequeueRecord["state"], OwnerEvent["type"]>> = {
  not_covered: "not_requeued",
  scheduled: "requeue_scheduled",
  waiting: "requeue_postponed",
  advised: "not_requeued",
  refused: "not_requeued",
  held: "requeued",
  stalled: "requeued",
  released: "requeued",
  abandoned: "requeued",
};

export function ownerRequeue(record: RequeueRecord, recipient: Recipient): OwnerFailure {
  const { job, state, reason, cause, text, at } = record;
  const type = requeueTypes[state];
  const event: OwnerEvent = {
    ...identify(job),
    type,
    at,
    summary: `${jobText(job)}: ${text}`,
    cause: `${state} ${reason}`,
    details: cause === "" ? [] : [`Cause: ${cause}`],
    advice: [...record.advice, ...detailsAdvice(job, recipient)],
  };
  // A requeue is the outcome of the attempt's hang, long before the attempt's record if the epilog is slow.
  const identity =
    type === "requeued"
      ? { subject: `job:${job.kind}:${job.id}`, startedAt: record.startedAt }
      : { subject: `requeue:${job.id}`, startedAt: record.since };
  // A hold usually ends within seconds, so only its outcome is notified.
  const isMuted = state === "held";
  return {
    ...identity,
    run: event.cause,
    user: recipient.user,
    isDistributed: false,
    isSettled: true,
    isMuted,
    event,
  };
}

/** Without the final state, a preempted job may be back in the queue. */
function endType({ record }: EndedAttempt): OwnerEvent["type"] {
  return record.job.outcome === "preempted" && record.awaitsScheduler ? "ended" : "failed";
}

function outcomeText(job: PastJob): string {
  const { text } = endedJobState(job);
  return job.outcome === "canceled" || job.outcome === "preempted" ? `was ${text}` : text;
}

function failureDetails({ diagnosis, step, checkpoint, loss }: PastJob): readonly string[] {
  // After an invalid loss, the advice names the checkpoint to use.
  const saved =
    checkpoint === null || typeof loss === "string" ? "" : `. Last checkpoint: step ${checkpoint.step}`;
  return [
    ...(diagnosis?.evidence ?? []).slice(0, maxEvidence).map((text) => `Evidence: ${text}`),
    ...(step === null ? [] : [`Last step: ${step}${saved}`]),
  ];
}
