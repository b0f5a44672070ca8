// core: pure
import { createFault, type OpenFault } from "@ringrift/protocol";
import {
  advise,
  jobText,
  type RequeueIntent,
  type RequeueRecord,
  shellWord,
} from "@ringrift/protocol/internal";
import type { QueuedJob } from "@ringrift/scheduler/internal";
import { unreservedTexts } from "./plan-reservation.ts";

export const stallSeconds = 300;

/** `unchanged`: the requeue has not arrived, but still can. `superseded`: Slurm or another user changed the job first. */
type IntentStep = "unchanged" | "superseded" | "wait" | "resume" | Exclude<RequeueIntent["stage"], "planned">;

export function isOpen({ stage }: RequeueIntent): boolean {
  return stage === "planned" || stage === "held";
}

/** What follows from the job's state for an open intent. No step repeats the requeue, which would kill the next attempt. */
export function nextStep(intent: RequeueIntent, found: QueuedJob | null): IntentStep {
  const job = found?.uid === intent.uid ? found : null;
  const isOwn = job?.restarts === intent.attempt + 1 && !job.hasRequeueHold;
  if (intent.stage === "planned") {
    if (isOwn) return "held";
    return job?.restarts === intent.attempt && job.submittedAt === intent.submittedAt
      ? "unchanged"
      : "superseded";
  }
  if (job === null || job.restarts <= intent.attempt || job.finalState === "CANCELLED") return "abandoned";
  if (isOwn) {
    if (job.state === "completing") return "wait";
    if (job.state === "pending") return "resume";
  }
  return finalStage(job);
}

export function finalStage(job: QueuedJob): "released" | "abandoned" {
  return job.hasRequeueHold || job.hasOtherHold || job.state === "completing" ? "abandoned" : "released";
}

/** Keeps only the changes that the job's exclusion list and reservation confirm. */
export function withConfirmedChanges(job: QueuedJob | null, intent: RequeueIntent): RequeueIntent {
  const isListed = (node: string): boolean => job?.excludedNodes.includes(node) === true;
  const { exclude, exclusions, readmit, reservation } = intent;
  return {
    ...(reservation !== undefined &&
      job?.reservation !== reservation && { unreserved: unreservedTexts.detached }),
    ...intent,
    ...(exclude !== null && !isListed(exclude) && { keepsNode: true }),
    ...(exclusions && { exclusions: exclusions.filter(isListed) }),
    ...(readmit && { readmit: readmit.filter((node) => job !== null && !isListed(node)) }),
  };
}

function isStalled(intent: RequeueIntent, now: number): boolean {
  return isOpen(intent) && now - intent.at >= stallSeconds;
}

/** Null until the job is known to have been requeued. */
export function intentRecord(intent: RequeueIntent, now: number): RequeueRecord | null {
  const { stage, job, attempt, startedAt, since, cause, exclude, exclusions, checkpointAt, keepsNode } =
    intent;
  if (stage === "planned") return null;
  const state = isStalled(intent, now) ? "stalled" : stage;
  const exclusion = keepsNode ? `, but ${exclude} could not be excluded` : `, excluding ${exclude}`;
  const ending = {
    held: `, and waiting for ${intent.notBefore ? "Slurm to clean up after the crash" : "its processes to exit"}`,
    stalled: ", but still unable to start after 5 minutes",
    released: exclude === null ? "" : exclusion,
    abandoned: ", and then canceled, held or changed, or Slurm no longer lists it",
  }[state];
  const { isUnconfirmed, readmit = [], isDelayed, after, duplicate, runSeconds } = intent;
  const text = [
    `Requeued (restart ${intent.number} of ${intent.limit})${ending}.`,
    isUnconfirmed && "Slurm's response was lost, so someone else may have requeued it.",
    state === "released" && readmit.length > 0 && `It no longer excludes ${readmit.join(", ")}.`,
    state === "released" && reservationText(intent),
    state === "released" &&
      isDelayed &&
      "Slurm did not accept changes to the job, which delays its start by up to 10 minutes.",
    after && `It waits for job ${after}, a copy that was submitted meanwhile. Cancel one of them.`,
    duplicate &&
      `It appears to have submitted job ${duplicate} meanwhile, so its work may run twice. Cancel one of them.`,
  ]
    .filter(Boolean)
    .join(" ");
  const excluded = keepsNode ? null : exclude;
  return {
    job,
    attempt,
    startedAt,
    since,
    cause,
    exclude: excluded,
    ...(exclusions && { exclusions }),
    checkpointAt,
    ...(runSeconds !== undefined && { runSeconds }),
    at: now,
    state,
    reason: "",
    text,
    advice: [],
  };
}

function reservationText({ reservation, unreserved }: RequeueIntent): string | false {
  if (unreserved !== undefined) return `Its nodes were not reserved: ${unreserved}.`;
  return reservation !== undefined && "Its healthy nodes were reserved for it.";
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
          remedy: [
            advise.task(
              "Check the job in Slurm, and whether its processes can exit:",
              `scontrol show job ${shellWord(job.arrayId ?? job.id)}`,
            ),
          ],
        },
      ),
      ageSeconds: Math.round(now - at - stallSeconds),
    }));
}
