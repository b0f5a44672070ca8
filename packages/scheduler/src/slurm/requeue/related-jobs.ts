// core: pure
// Slurm erases a dependency once it is satisfied, so successors are inferred from their owner, times, name and script.
import type { RequeueConflict } from "../../job-control.ts";
import { finalStates } from "./queued-job.ts";

export const relationFields = [
  "JobID",
  "JobArrayID",
  "UserID",
  "State",
  "Reason",
  "RestartCnt",
  "SubmitTime",
  "EligibleTime",
  "StartTime",
  "EndTime",
  "Dependency",
  "Name",
  "Command",
  "NodeList",
  "AllocNodes",
  "AllocSID",
] as const;
export type RelationRow = Readonly<Record<(typeof relationFields)[number], string>>;

/** Selects the part of the queue that `relatedJob` needs. */
export function mayBeRelated(own: RelationRow, other: RelationRow): boolean {
  return other.JobID !== own.JobID && (other.UserID === own.UserID || dependsOn(own, other));
}

/** Finds a job that makes a requeue unsafe. @param since When the job was interrupted. */
export function relatedJob(
  own: RelationRow,
  others: readonly RelationRow[],
  since: number,
): RequeueConflict | null {
  const hasFailed = own.State === "FAILED";
  const dependent = others.find((other) => hasFailed && dependsOn(own, other));
  if (dependent !== undefined) return { kind: "dependent", job: displayId(dependent) };
  const interruptedAt = Math.floor(hasFailed ? Math.min(since, Number(own.EndTime)) : since);
  // Tasks become eligible one by one, so an array counts from its first start.
  const concurrent = new Set(
    [own, ...others.filter(({ StartTime }) => Number(StartTime) < interruptedAt)].map(arrayOf),
  );
  const successor = others.find(
    (other) =>
      !concurrent.has(arrayOf(other)) &&
      other.State !== "CANCELLED" &&
      // A requeue resets the submit time and the eligible time.
      other.RestartCnt === "0" &&
      (hasFailed ? followsFailure : replacesRunning)(own, other, interruptedAt),
  );
  return successor === undefined ? null : { kind: "successor", job: displayId(successor) };
}

export function dependsOn(own: RelationRow, other: RelationRow): boolean {
  if (finalStates.test(other.State) && other.Reason !== "DependencyNeverSatisfied") return false;
  const names = [own.JobID, own.JobArrayID, arrayOf(own), `${arrayOf(own)}_*`];
  const isNamesake =
    other.UserID === own.UserID && other.Name === own.Name && arrayOf(other) !== arrayOf(own);
  return other.Dependency.split(/[:,?(]|\+\d+/).some((word) =>
    word === "singleton" ? isNamesake : names.includes(word),
  );
}

export function isSameWork(own: RelationRow, other: RelationRow): boolean {
  return other.Name === own.Name || (own.Command !== "" && other.Command === own.Command);
}

function followsFailure(own: RelationRow, other: RelationRow, since: number): boolean {
  const [submittedAt, endedAt] = [Number(other.SubmitTime), Number(own.EndTime)];
  // A hold or a start time hides when a dependency was satisfied.
  if (other.State === "PENDING" && /^(?:JobHeld|BeginTime)/.test(other.Reason)) return isSameWork(own, other);
  const wasReleased = submittedAt <= endedAt && Number(other.EligibleTime) >= endedAt;
  return wasReleased || (isSameWork(own, other) && submittedAt >= since);
}

/** A requeue does not satisfy dependencies, so a job that has one keeps waiting. */
function replacesRunning(own: RelationRow, other: RelationRow, since: number): boolean {
  const isCopy = other.Name === own.Name && other.Command === own.Command;
  return isCopy && Number(other.SubmitTime) >= since && other.Dependency === "";
}

export function arrayOf({ JobArrayID }: RelationRow): string {
  return JobArrayID.replace(/\D.*/, "");
}

export function displayId({ JobArrayID }: RelationRow): string {
  return JobArrayID.replace(/_\[.*/, "");
}
