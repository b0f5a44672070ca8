// core: pure
import type { RequeueIntent } from "@ringrift/protocol/internal";
import { type QueuedJob, reservationSeconds } from "@ringrift/scheduler/internal";
import { knowsLastRestart, type RequeueFacts } from "./eligibility.ts";

const prefix = "ringrift-";

/** Why a job's nodes are not reserved. */
export const unreservedTexts = {
  time_limit: "its attempts have used up its time limit, so it waits in the queue",
  unknown_time: "the run time of its earlier attempts is unknown",
  own: "it has its own reservation",
  occupied: "other jobs are running on them",
  no_replacement: "no idle node can replace the faulty one",
  reserved: "another reservation has one of them within its time limit",
  detached: "Slurm does not list the reservation for the job",
} as const;

export function hasOwnReservation({ reservation }: QueuedJob): boolean {
  return reservation !== undefined && !reservation.startsWith(prefix);
}

/** A reservation lets a job bypass the queue, so a job gets one only within the time for which it has queued. */
export function planReservation(
  facts: RequeueFacts,
  isEnabled: boolean,
  now: number,
): Pick<RequeueIntent, "runSeconds" | "reservation" | "unreserved"> {
  const { queued, restarts } = facts;
  // Version 0.3.0 recorded no total.
  const before = restarts.reduce((sum, each) => each.runSeconds ?? sum + each.since - each.startedAt, 0);
  const runSeconds = Math.round(before + Math.max(0, (queued.endedAt ?? now) - (queued.startedAt ?? now)));
  if (!isEnabled) return { runSeconds };
  if (hasOwnReservation(queued)) return { runSeconds, unreserved: unreservedTexts.own };
  if (runSeconds > (queued.timeLimitSeconds ?? runSeconds))
    return { runSeconds, unreserved: unreservedTexts.time_limit };
  if (!knowsLastRestart(facts)) return { runSeconds, unreserved: unreservedTexts.unknown_time };
  return { runSeconds, reservation: `${prefix}${queued.id}-${Math.floor(now)}` };
}

/** Whether the requeued job waits for nothing but its start in the intent's reservation. */
export function needsReservation(
  { reservation, after, attempt, at }: RequeueIntent,
  job: QueuedJob | null,
): boolean {
  if (job?.state !== "pending" || job.reservation !== reservation || job.restarts !== attempt + 1)
    return false;
  return (
    !job.hasOtherHold &&
    !job.isBlocked &&
    after === undefined &&
    (job.eligibleAt ?? 0) < at + reservationSeconds
  );
}

/** Slurm 22.05 holds a job that cannot run in its reservation, and that hold outlasts the reservation. */
export function mayBeHeldByReservation({ reservation, attempt }: RequeueIntent, job: QueuedJob): boolean {
  const isHeld = job.state === "pending" && job.hasOtherHold === true && job.restarts === attempt + 1;
  return isHeld && (job.reservation ?? reservation) === reservation;
}
