import { now } from "@ringrift/health-server/test-kit";
import type { BatchJob, BatchRun } from "../world/batch-job.ts";
import type { Reservation } from "../world/job-queue.ts";
import type { Guarantee } from "./guarantee.ts";

const endSeconds = 60;
/** Run times are rounded, and a request takes time. */
const slackSeconds = 10;

type Restarts = readonly { readonly attempt: BatchRun; readonly at: number }[];

interface ReservationChecks {
  checkCreation(job: BatchJob, earlier: Restarts, sentAt: number): string | false;
  checkStart(job: BatchJob, restarts: Restarts): string | false;
  checkUse(): void;
}

/**
 * The part of the job restart guarantee that concerns reservations.
 *
 * @param calmSeconds For how long a leader has been able to act since these times.
 */
export function reservationChecks(
  { setup, scheduler: { queue } }: Parameters<Guarantee>[0],
  { exercised, violated }: Parameters<Guarantee>[1],
  calmSeconds: (...since: number[]) => number,
): ReservationChecks {
  const neededAt = new Map<Reservation, number>();
  /** How far the attempts' total run time is beyond the time limit. */
  const excessSeconds = ({ script }: BatchJob, restarts: Restarts): number =>
    restarts.reduce(
      (sum, { attempt, at }) => sum + Math.min(at, attempt.endedAt ?? at) - attempt.startedAt,
      -(script.timeLimitSeconds ?? Number.POSITIVE_INFINITY),
    );
  return {
    checkCreation(job, earlier, sentAt) {
      if (!setup.requeueReservations) return "the operator has not enabled reservations";
      exercised("reservations", job.attempt);
      // An owner's requeue can hide one of ours, and a suspended leader sends its request late.
      const isKnown = job.changedAt === 0 && queue.latencySeconds < 1;
      const excess = excessSeconds(job, [...earlier, { attempt: job.attempt, at: sentAt }]);
      return isKnown && excess > slackSeconds && "its attempts have used up its time limit";
    },
    checkStart(job, restarts) {
      const last = restarts.at(-1);
      if (!setup.requeueReservations || last === undefined || last.attempt !== job.attempts.at(-2))
        return false;
      const isReserved = queue.reservations.has(job.reservation ?? "");
      exercised(`starts ${isReserved ? "in" : "without"} a reservation`, job.attempt);
      const isUndisturbed = job.changedAt === 0 && calmSeconds() > now() - last.attempt.startedAt;
      const hasNodes = job.excludedNodes.size < setup.nodes - 2 && job.script.completingSeconds < 300;
      return (
        !isReserved &&
        isUndisturbed &&
        hasNodes &&
        excessSeconds(job, restarts) < -slackSeconds &&
        "it has lost its nodes"
      );
    },
    checkUse() {
      for (const [name, reservation] of queue.reservations) {
        const { job, createdAt } = reservation;
        // A restart is open until the job's processes have exited.
        const isWaiting = job.state === "pending" && job.hold === null && job.reservation === name;
        if (isWaiting || now() < job.completingUntil) neededAt.set(reservation, now());
        if (calmSeconds(neededAt.get(reservation) ?? createdAt) > endSeconds)
          violated(`The reservation ${name} is left, although job ${job.id} does not wait for it.`);
      }
    },
  };
}
