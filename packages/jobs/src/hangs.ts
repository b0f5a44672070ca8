// core: pure

import type { RecordedEvent } from "@ringrift/protocol";
import { type JobHang, type JobOutcome, readOccurrence } from "@ringrift/protocol/internal";
import { hangDoubt, isObservedHang } from "./confirmed-hang.ts";
import type { RunningJob } from "./running-jobs.ts";
import { reportedStep, stoppedAt } from "./runs/logged-progress.ts";
import { isLost, type PlacedRank } from "./runs/placed-rank.ts";

export const hangEvents: readonly string[] = ["JOB_HUNG", "JOB_MAY_BE_STUCK", "JOB_RESUMED"];
/** The leader can diagnose a hang from a report that is this old. */
const reportSeconds = 45;
const clockSkewSeconds = 5;

export interface RecordedHang extends JobHang {
  readonly hasResumed: boolean;
}

/** Null for any other event. */
export function readHang({ name, data }: RecordedEvent): RecordedHang | null {
  const event = hangEvents.includes(name) ? readOccurrence(name, data) : null;
  if (event?.name !== "JOB_HUNG" && event?.name !== "JOB_MAY_BE_STUCK" && event?.name !== "JOB_RESUMED")
    return null;
  return { ...event.data, hasResumed: event.name === "JOB_RESUMED" };
}

/** Whether low GPU power is the only evidence. A job that is canceled or times out in this state has not failed. */
export function isTentative({ isSuspected, stalled }: JobHang): boolean {
  return isSuspected === true && stalled === null;
}

/** The diagnosis of a hung job. Null if a tentative hang is in doubt. */
export function describeHang(job: RunningJob, now: number, aheadSeconds: number): JobHang | null {
  const { owner, nodes, run, judged } = job;
  const { heldUpBy, since, motion } = judged;
  const isPlain = hangDoubt(job, now) === null;
  if (owner.kind === "unknown" || (motion !== "stuck" && heldUpBy === null && !isPlain)) return null;
  const rank = run.ranks.find(
    ({ node, pid, rank }) => node === heldUpBy?.node && pid === heldUpBy.pid && rank === heldUpBy.rank,
  );
  const state = stateOf(rank);
  return {
    job: owner,
    nodeId: rank?.node ?? nodes[0] ?? "",
    ...(run.meeting !== undefined && { meeting: run.meeting }),
    since: stoppedAt(run, since ?? now, now) + aheadSeconds,
    detectedAt: now + aheadSeconds,
    step: rank?.progress?.step ?? reportedStep(judged),
    ...(isObservedHang(job) && isPlain && { isConfirmed: true }),
    ...(motion === "may_be_stuck" && isPlain && { isSuspected: true }),
    stalled: heldUpBy && {
      rank: heldUpBy.rank,
      pid: heldUpBy.pid,
      state,
      // The full reason quotes the rank's error.
      why: rank !== undefined && isLost(rank) ? "exited" : heldUpBy.why.slice(0, 200),
    },
  };
}

function stateOf(rank: PlacedRank | undefined): NonNullable<JobHang["stalled"]>["state"] {
  if (rank === undefined) return "missing";
  if (isLost(rank)) return "exited";
  // A rank that reports over HTTP has no PID, and its silence says nothing about its node.
  if (!rank.isHeard) return rank.pid === 0 ? "other" : "unreachable";
  return rank.process === "disk_wait" ? "io_wait" : "running";
}

/** An exception that unwinds the training loop counts as one more step. */
function isPast({ step: stalledAt }: JobHang, step: number | null): boolean {
  return step !== null && step > (stalledAt ?? 0) + 1;
}

/** Whether the job's steps, or without steps its GPUs, prove that the hang is over. */
export function hasResumed(hang: JobHang, { run, judged }: RunningJob): boolean {
  const step = reportedStep(judged);
  if (hang.step !== null || step !== null) return isPast(hang, step);
  return run.ranks.every(({ load, isHeard }) => isHeard && (load?.kind === "full" || load?.kind === "mixed"));
}

/** Whether the hang was detected in these processes. */
export function isHangOf(parts: readonly JobOutcome[], hang: JobHang): boolean {
  const part = parts.find(({ nodeId }) => nodeId === hang.nodeId);
  if (part === undefined || (part.startedAt ?? 0) > hang.since + clockSkewSeconds) return false;
  if (
    parts.every(
      ({ endedAt }) => endedAt < Math.max(hang.since + clockSkewSeconds, hang.detectedAt - reportSeconds),
    )
  )
    return false;
  if (part.job.kind !== "user") return true;
  // One user's runs on a node share a key.
  return hang.step === null || part.step === null
    ? part.meeting === hang.meeting
    : part.step >= hang.step - 1;
}

/** The hang from which the attempt did not resume. Its first diagnosis stands, because victims stand out later. */
export function finalHang(parts: readonly JobOutcome[], hangs: readonly RecordedHang[]): JobHang | undefined {
  const resumedAt = Math.max(...hangs.filter((hang) => hang.hasResumed).map(({ detectedAt }) => detectedAt));
  const stepOn = (node: string): number | null => parts.find(({ nodeId }) => nodeId === node)?.step ?? null;
  const open = hangs
    .filter((hang) => hang.detectedAt > resumedAt && !isPast(hang, stepOn(hang.nodeId)))
    .sort((a, b) => a.detectedAt - b.detectedAt);
  return open.find(({ stalled }) => stalled !== null) ?? open.find((hang) => !isTentative(hang)) ?? open[0];
}
