// core: pure

import {
  durationText,
  type JobAdvice,
  naturalOrder,
  type RequeueRecord,
  type StateTone,
  shellWord,
} from "@ringrift/protocol/internal";
import type { TimelineAttempt } from "./attempt-timeline.ts";
import { lostTimeText } from "./lost-time.ts";

const maxNamedNodes = 8;
/** Older entries are shown on request. */
export const recentTimelineEntries = 6;

interface TimelineEntry {
  readonly tone: StateTone;
  readonly title: string;
  readonly period: string;
  readonly facts: readonly (readonly [label: string, text: string])[];
  readonly advice: readonly JobAdvice[];
}

/** Empty for a job that is running its first attempt, unless there is a decision about it. */
export function timelineEntries(
  attempts: readonly TimelineAttempt[],
  now: number,
  timeText: (seconds: number) => string,
): readonly TimelineEntry[] {
  const last = attempts.at(-1);
  if (last === undefined || (attempts.length === 1 && last.endedAt === null && !last.decision)) return [];
  const entries = attempts.map(
    (attempt): TimelineEntry => ({
      tone: attempt.tone,
      title: `Attempt ${attempt.number}: ${attempt.stateName}`,
      period: periodText(attempt, now, timeText),
      facts: factsOf(attempt, now),
      advice: attempt === last && hasCurrentDecision(attempts) ? (attempt.decision?.advice ?? []) : [],
    }),
  );
  if (last.decision?.state !== "released") return entries;
  // The job may since have been canceled in the queue, which leaves no record.
  const { job, at } = last.decision;
  const next: TimelineEntry = {
    tone: "unknown",
    title: `Attempt ${last.number + 1}: not seen yet`,
    period: `requeued ${spanText(at, now)} ago`,
    facts: [],
    advice: [
      { text: "Check its state in the queue.", command: `squeue --jobs=${shellWord(job.arrayId ?? job.id)}` },
    ],
  };
  return [...entries, next];
}

/** A decision about the present interruption is shown instead of the coverage, which is older and less specific. */
export function hasCurrentDecision(attempts: readonly TimelineAttempt[]): boolean {
  const last = attempts.at(-1);
  return last?.decision != null && last.state !== "running";
}

function spanText(from: number, to: number): string {
  return durationText(Math.max(0, Math.round(to - from)));
}

function periodText(
  { state, startedAt, endedAt }: TimelineAttempt,
  now: number,
  timeText: (seconds: number) => string,
): string {
  const start = startedAt === null ? "unknown start" : timeText(startedAt);
  if (state === "interrupted") return `${start}, end not recorded`;
  const length = startedAt === null ? "" : ` (${spanText(startedAt, endedAt ?? now)})`;
  return `${start} to ${endedAt === null ? "now" : timeText(endedAt)}${length}`;
}

/** The countdown of a scheduled restart runs from the time of its record. */
function decisionText({ state, text, at }: RequeueRecord, now: number): string {
  return state === "scheduled" ? `As of ${spanText(at, now)} ago: ${text}` : text;
}

function factsOf(attempt: TimelineAttempt, now: number): TimelineEntry["facts"] {
  const { state, nodes, step, checkpoint, cause, verdict, decision, lost } = attempt;
  const more = nodes.length > maxNamedNodes ? ` and ${nodes.length - maxNamedNodes} more` : "";
  const progress = [
    step !== null && `step ${step}`,
    checkpoint && `last checkpoint at step ${checkpoint.step}`,
  ];
  const facts: TimelineEntry["facts"] = [
    ["Nodes", nodes.toSorted(naturalOrder).slice(0, maxNamedNodes).join(", ") + more || "unknown"],
    ["Progress", progress.filter(Boolean).join(", ")],
    lost ? ["Cause", `${cause || "unknown"}${verdict ? ` (verdict: ${verdict})` : ""}`] : ["Outcome", cause],
    [state === "stuck" ? "Time at risk" : "Time lost", lost ? lostTimeText(lost) : ""],
    decision ? ["Decision", decisionText(decision, now)] : ["", ""],
  ];
  return facts.filter(([, text]) => text !== "");
}
