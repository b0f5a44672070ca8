// core: pure

import type { EventCondition } from "@ringrift/rules/internal";
import { reopenSeconds } from "./alert-step.ts";

/** An interval between two Unix timestamps. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

/**
 * The intervals in which a fault's alert would have fired.
 *
 * @param present When the fault was present, in any order.
 * @param delaySeconds How long it must last continuously.
 */
export function replayAlerts(present: readonly Span[], delaySeconds: number): readonly Span[] {
  const alerts: Span[] = [];
  let firesAt: number | null = null;
  let hasReturned = false;
  let began = Number.NEGATIVE_INFINITY;
  let last = Number.NEGATIVE_INFINITY;
  for (const { from, to } of [...present].sort((a, b) => a.from - b.from)) {
    const isSoon = from - last < reopenSeconds;
    const isOld = firesAt === null && from - began > reopenSeconds;
    // An alert first resolves immediately, and after a recurrence only after a quiet period.
    if (!isSoon || (firesAt !== null && !hasReturned)) firesAt = null;
    hasReturned = isSoon && !isOld;
    if (firesAt === null && (!hasReturned || alerts.at(-1)?.to === last)) began = from;
    const isNew = firesAt === null && to - from >= delaySeconds;
    if (isNew) firesAt = from + delaySeconds;
    if (firesAt !== null) {
      if (!isNew) alerts.pop();
      alerts.push({ from: firesAt, to });
    }
    last = to;
  }
  return alerts;
}

/** The intervals in which an event condition held. @param times The event times, in any order. */
export function eventSpans(
  times: readonly number[],
  { count, withinSeconds }: Pick<EventCondition, "count" | "withinSeconds">,
): readonly Span[] {
  const sorted = [...times].sort((a, b) => a - b);
  const spans: Span[] = [];
  for (const [index, time] of sorted.entries()) {
    const first = sorted[index - count + 1];
    if (first === undefined || time - first > withinSeconds) continue;
    const before = spans.at(-1);
    const isSame = before !== undefined && time <= before.to;
    if (isSame) spans.pop();
    spans.push({ from: isSame ? before.from : time, to: first + withinSeconds });
  }
  return spans;
}
