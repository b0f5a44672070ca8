// core: pure
import { expandNodeList } from "@ringrift/protocol/internal";
import type { QueuedJob } from "../../job-control.ts";

export const jobFields = [
  "JobID",
  "JobArrayID",
  "UserID",
  "State",
  "Reason",
  "PriorityLong",
  "RestartCnt",
  "SubmitTime",
  "EligibleTime",
  "StartTime",
  "EndTime",
  "TimeLimit",
  "Reservation",
  "BatchFlag",
  "Requeue",
  "NodeList",
  "ReqNodes",
  "Comment",
] as const;
export type JobRow = Readonly<Record<(typeof jobFields)[number], string>>;

/** It outlasts a cancellation and a further hold. Only a release clears it. */
const requeueHold = /^job requeued in held state$/i;
const queuedStates = /^(?:PENDING|REQUEUED|REQUEUE_HOLD|RESV_DEL_HOLD|SPECIAL_EXIT)$/;
export const finalStates: RegExp =
  /^(?:BOOT_FAIL|CANCELLED|COMPLETED|DEADLINE|FAILED|NODE_FAIL|OUT_OF_MEMORY|PREEMPTED|REVOKED|TIMEOUT)$/;

export function queuedJob(row: JobRow, excluded: string): QueuedJob {
  const state = stateOf(row);
  const hasRequeueHold = state === "held" || (state === "completing" && requeueHold.test(row.Reason));
  const timeLimitSeconds = durationOf(row.TimeLimit);
  return {
    id: row.JobID,
    target: /^\d+(?:_\d+)?$/.test(row.JobArrayID) ? row.JobArrayID : null,
    uid: Number(row.UserID),
    state,
    hasRequeueHold,
    // A failure replaces the reason, but keeps the hold.
    ...((row.Reason.startsWith("JobHeld") || (row.PriorityLong === "0" && !hasRequeueHold)) && {
      hasOtherHold: true,
    }),
    ...(state === "pending" && /^(?:Dependency|Assoc|QOS|Max)|Limit/.test(row.Reason) && { isBlocked: true }),
    restarts: Number(row.RestartCnt),
    submittedAt: Number(row.SubmitTime),
    // For a queued job, Slurm prints an estimate.
    startedAt: hasRequeueHold || state === "pending" ? null : timeOf(row.StartTime),
    eligibleAt: timeOf(row.EligibleTime) ?? 0,
    endedAt: finalStates.test(row.State) ? timeOf(row.EndTime) : null,
    ...(finalStates.test(row.State) && { finalState: row.State }),
    ...(timeLimitSeconds !== null && { timeLimitSeconds }),
    ...(row.Reservation !== "" && { reservation: row.Reservation }),
    // Slurm increments the flag when it retries a launch.
    isBatch: Number(row.BatchFlag) > 0,
    isRequeueable: row.Requeue === "1",
    comment: row.Comment,
    nodes: nodesOf(row.NodeList),
    requiredNodes: nodesOf(row.ReqNodes),
    excludedNodes: nodesOf(excluded),
  };
}

function stateOf({ State, Reason }: JobRow): QueuedJob["state"] {
  if (State === "RUNNING") return "running";
  if (State === "COMPLETING") return "completing";
  if (State === "FAILED") return "failed";
  if (queuedStates.test(State)) return requeueHold.test(Reason) ? "held" : "pending";
  return finalStates.test(State) ? "ended" : "other";
}

function timeOf(text: string): number | null {
  return /^\d+$/.test(text) ? Number(text) : null;
}

/** Reads `[[DAYS-]HOURS:]MINUTES:SECONDS`. */
function durationOf(text: string): number | null {
  const [found, days = 0, hours = 0, minutes, seconds] =
    /^(?:(?:(\d+)-)?(\d+):)?(\d+):(\d+)$/.exec(text) ?? [];
  return found === undefined
    ? null
    : ((Number(days) * 24 + Number(hours)) * 60 + Number(minutes)) * 60 + Number(seconds);
}

export function nodesOf(list: string): readonly string[] {
  return expandNodeList(list, () => undefined);
}
