// core: pure
import { createFault, jobText, type OpenFault } from "@ringrift/protocol";
import { type RequeueIntent, type RequeueRecord, shellWord } from "@ringrift/protocol/internal";
import type { QueuedJob } from "@ringrift/scheduler/internal";

export const stallSeconds = 300;

/** `unchanged`: the requeue has not arrived, but still can. `superseded`: Slurm or another user changed the job first. */
type IntentStep =
  | "unchanged"
  | "superseded"
  | "wait"
  | "release"
  | Exclude<RequeueIntent["stage"], "planned">;

export function isOpen({ stage }: RequeueIntent): boolean {
  return stage === "planned" || stage === "held";
}

/** What follows from the job's state for an open intent. No step repeats the requeue, which would kill the next attempt. */
export function nextStep(intent: RequeueIntent, found: QueuedJob | null): IntentStep {
  const job = found?.uid === intent.uid ? found : null;
  const isOwnHold = job?.hasRequeueHold === true && job.restarts === intent.attempt + 1;
  if (intent.stage === "planned") {
    if (isOwnHold) return "held";
    return job?.restarts === intent.attempt && job.submittedAt === intent.submittedAt
      ? "unchanged"
      : "superseded";
  }
  if (isOwnHold) return job.state === "held" ? "release" : "wait";
  if (job === null || job.restarts <= intent.attempt || job.hasRequeueHold || job.hasOtherHold)
    return "abandoned";
  return job.state === "ended" || job.state === "completing" ? "abandoned" : "released";
}

function isStalled(intent: RequeueIntent, now: number): boolean {
  return isOpen(intent) && now - intent.at >= stallSeconds;
}

/** Null until the job is known to have been requeued. */
export function intentRecord(intent: RequeueIntent, now: number): RequeueRecord | null {
  const { stage, job, attempt, startedAt, since, cause, exclude, checkpointAt, keepsNode } = intent;
  if (stage === "planned") return null;
  const state = isStalled(intent, now) ? "stalled" : stage;
  const exclusion = keepsNode ? `, but ${exclude} could not be excluded` : `, excluding ${exclude}`;
  const ending = {
    held: ", and held until its processes have exited",
    stalled: ", but still held after 5 minutes. It is released as soon as Slurm allows it",
    released: exclude === null ? "" : exclusion,
    abandoned: ", and then canceled or changed in Slurm",
  }[state];
  const copy = intent.after
    ? ` It waits for job ${intent.after}, a copy that was submitted meanwhile. Cancel one of them.`
    : "";
  const text = `Requeued (restart ${intent.number} of ${intent.limit})${ending}.${copy}`;
  const excluded = keepsNode ? null : exclude;
  return {
    job,
    attempt,
    startedAt,
    since,
    cause,
    exclude: excluded,
    checkpointAt,
    at: now,
    state,
    reason: "",
    text,
    advice: [],
  };
}

export function stalledFaults(intents: readonly RequeueIntent[], now: number): readonly OpenFault[] {
  return intents
    .filter((intent) => isStalled(intent, now))
    .map(({ job, at }) => ({
      ...createFault(
        "requeue_stalled",
        `requeue:${job.id}`,
        `The restart of ${jobText(job)} has not finished`,
        {
          action: `Check the job in Slurm, and whether its processes can exit: \`scontrol show job ${shellWord(job.arrayId ?? job.id)}\``,
        },
      ),
      ageSeconds: Math.round(now - at - stallSeconds),
    }));
}
