// core: pure

import {
  type EventDataByName,
  endOrder,
  jobEndText,
  type ListedEvent,
  type PastJob,
  readOccurrence,
} from "@ringrift/protocol";
import { jobKey } from "./job-key.ts";

export const pastJobSeconds = 7 * 86_400;
export const maxPastJobs = 1000;
/** The nodes of one job end it within this time. A job that starts again keeps its number. */
const togetherSeconds = 600;

/** An agent sees within this time that a process is gone. */
const lookSeconds = 10;

interface NodeEnd extends Omit<EventDataByName["JOB_ENDED"], "nodeId"> {
  readonly nodeId: string;
  readonly at: number;
}

/** The jobs of these events, the last one first; each event is the end of a job on one node. */
export function composePastJobs(events: readonly ListedEvent[]): readonly PastJob[] {
  const groups: NodeEnd[][] = [];
  const open = new Map<string, NodeEnd[]>();
  for (const event of events) {
    const occurrence = readOccurrence(event.name, event.data);
    if (occurrence?.name !== "JOB_ENDED") continue;
    const end = { ...occurrence.data, at: event.time };
    const key = jobKey(end.job, end.nodeId);
    const group = open.get(key);
    // Slurm may know its end long after the ranks have ended. Then the node tells it once more.
    const told = group?.findIndex((other) => isToldAgain(other, end)) ?? -1;
    if (group !== undefined && told >= 0) {
      group[told] = { ...end, at: group[told]?.at ?? end.at };
      continue;
    }
    const isSame =
      group !== undefined &&
      end.at - (group[0]?.at ?? 0) <= togetherSeconds &&
      !group.some(({ nodeId }) => nodeId === end.nodeId);
    if (isSame) group.push(end);
    else {
      const next = [end];
      open.set(key, next);
      groups.push(next);
    }
  }
  return groups.map(joined).sort((a, b) => b.endedAt - a.endedAt);
}

function isToldAgain(first: NodeEnd, next: NodeEnd): boolean {
  // The node's clock may have been set since.
  const isSameStart = Math.abs((first.startedAt ?? 0) - (next.startedAt ?? 0)) < 5;
  const hasNewReason = next.reason !== undefined && next.reason !== first.reason;
  // Without a start time, a second reason belongs to another attempt.
  const isSameAttempt = isSameStart && (first.startedAt !== null || first.reason === undefined);
  return next.job.kind === "slurm" && first.nodeId === next.nodeId && isSameAttempt && hasNewReason;
}

/** A rank that was killed has no last word, so its node knows of its end only at the next look. */
function endTime({ first }: NodeEnd): number {
  return (first?.at ?? 0) + (endOrder(first?.how) === 2 ? lookSeconds : 0);
}

function joined(ends: readonly NodeEnd[]): PastJob {
  const { job } = ends[0] as NodeEnd;
  const endedAt = Math.max(...ends.map(({ at }) => at));
  const starts = ends.flatMap(({ startedAt }) => startedAt ?? []);
  const startedAt = starts.length === 0 ? null : Math.min(...starts);
  const gpus = ends.reduce((sum, end) => sum + end.gpus, 0);
  const failed = ends.some((end) => end.failed === true)
    ? true
    : ends.every((end) => end.failed === false)
      ? false
      : null;
  // What went first is the cause more often than what followed.
  const [first] = ends
    .filter((end) => end.first !== null && (failed !== true || end.failed === true))
    .toSorted((a, b) => endTime(a) - endTime(b));
  const checkpoint =
    ends.flatMap((end) => end.checkpoint ?? []).toSorted((a, b) => b.step - a.step)[0] ?? null;
  const steps = ends.flatMap(({ step }) => step ?? []);
  const [reason] = [...ends.filter((end) => end.failed === failed), ...ends].flatMap(
    (end) => end.reason ?? [],
  );
  // A job that marks no checkpoints may have saved them all the same.
  const savedAt = checkpoint?.at ?? null;
  return {
    ...job,
    startedAt,
    endedAt,
    nodes: ends.map(({ nodeId }) => nodeId),
    gpus,
    failed,
    why: jobEndText({ failed, first: first?.first ?? null, reason }, first?.nodeId),
    step: steps.length === 0 ? null : Math.max(...steps),
    loss: ends.flatMap(({ loss }) => loss ?? [])[0] ?? null,
    checkpoint,
    lostGpuHours:
      failed !== true || savedAt === null
        ? null
        : Number(((gpus * Math.max(0, endedAt - savedAt)) / 3600).toFixed(2)),
  };
}
