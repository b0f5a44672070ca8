// core: pure

import type { OwnerEvent, OwnerEventGroup, OwnerQueue } from "@ringrift/protocol/internal";
import { ownerProblemKinds } from "@ringrift/protocol/internal";

const hour = 3600;
/** A notification waits until no further event has been queued for this long. */
const groupWaitSeconds = { single: 15, several: 60, max: 600 } as const;
/** From this many notified events of one cause, they count as a sweep. */
const sweepEvents = 3;
const maxHoldSeconds = 12 * hour;
const maxPerHour = 10;
const maxGroups = 10;
export const maxListedJobs = 10;

export function withEvent(
  groups: readonly OwnerEventGroup[],
  event: OwnerEvent,
  now: number,
): readonly OwnerEventGroup[] {
  const ofType = groups.filter(({ latest }) => latest.type === event.type);
  const same = ofType.find(({ latest }) => latest.cause === event.cause && latest.array === event.array);
  const group = same ?? (groups.length >= maxGroups ? ofType.at(-1) : undefined);
  if (group === undefined)
    return [...groups, { latest: event, count: 1, jobs: [event.job], firstAt: now, lastAt: now }];
  return groups.with(groups.indexOf(group), {
    ...group,
    latest: event.at >= group.latest.at ? event : group.latest,
    count: group.count + 1,
    jobs: [...new Set([...group.jobs, event.job])].slice(0, maxListedJobs),
    lastAt: Math.max(now, group.lastAt),
    ...(same === undefined && { isMixed: true }),
  });
}

/** Whether further such events are expected from the same submission. */
function isRecurring({ type, array }: OwnerEvent): boolean {
  return array !== undefined || type === "restarted" || type === "crash_loop";
}

/** The owner must learn promptly what we do to a job. */
export function isOwnAction({ type }: OwnerEvent): boolean {
  return type === "requeue_scheduled" || type === "requeued";
}

function seriesOf({ latest: { type, array, cause, name } }: OwnerEventGroup): string {
  // A hang keeps its GPUs, so earlier hangs of other jobs must not delay it.
  return `${type} ${array ?? (type === "hang" || type === "resumed" ? name : cause)}`;
}

export function isDue(
  { outgoing, series, sentAt }: OwnerQueue,
  groups: readonly OwnerEventGroup[],
  now: number,
): boolean {
  if (outgoing !== null || sentAt.length >= maxPerHour) return false;
  const held = new Set(series.flatMap(({ key, at, holdSeconds }) => (now < at + holdSeconds ? key : [])));
  const ready = groups.filter((group) => !held.has(seriesOf(group)));
  // A crash loop never pauses for long enough, and a restart does not wait for its announcement.
  const pressing = ready.filter(
    ({ latest, jobs }) =>
      isOwnAction(latest) || (latest.type === "crash_loop" && !latest.array && jobs.length === 1),
  );
  if (pressing.some(({ firstAt }) => now - firstAt >= groupWaitSeconds.several)) return true;
  // A job's failure and its earlier restarts belong together, but a hang does not wait for a failing array.
  const byUrgency = Map.groupBy(
    ready,
    ({ latest }) => latest.type in ownerProblemKinds || isOwnAction(latest),
  );
  return [...byUrgency].some(([isUrgent, own]) => {
    const isSingle =
      own.length === 1 && own.every(({ count, latest }) => count === 1 && !isRecurring(latest));
    const wait =
      groupWaitSeconds[
        isSingle || (isUrgent && !own.some(({ latest }) => latest.array)) ? "single" : "several"
      ];
    return (
      own.every(({ lastAt }) => now - lastAt >= wait) ||
      own.some(({ firstAt }) => now - firstAt >= groupWaitSeconds.max)
    );
  });
}

/** Turns the groups into the outgoing notification. The hold of a series doubles with each notification. */
export function withOutgoing(queue: OwnerQueue, groups: readonly OwnerEventGroup[], now: number): OwnerQueue {
  const series = new Map(queue.series.map((each) => [each.key, each]));
  for (const [key, own] of Map.groupBy(groups, seriesOf)) {
    const before = series.get(key);
    const events = own.reduce((sum, { count }) => sum + count, before?.events ?? 0);
    const isHeld = own.some(
      ({ latest }) => !isOwnAction(latest) && (events >= sweepEvents || isRecurring(latest)),
    );
    const holdSeconds = isHeld ? Math.min(maxHoldSeconds, 2 * (before?.holdSeconds ?? 0) || hour) : 0;
    // It was only included in another series' notification.
    const isEarly = before !== undefined && now < before.at + before.holdSeconds;
    if (!isEarly) series.set(key, { key, events, at: now, holdSeconds });
  }
  return {
    ...queue,
    pending: [],
    outgoing: { at: now, groups, wasAttempted: false },
    series: [...series.values()],
    sentAt: [...queue.sentAt, now],
  };
}

/** Also drops what lies in the future, so that a corrected clock holds nothing back. */
export function withoutExpiredLimits(queue: OwnerQueue, now: number): OwnerQueue {
  const isPast = (at: number): boolean => at < now + groupWaitSeconds.several;
  return {
    ...queue,
    pending: queue.pending.map((group) =>
      isPast(group.lastAt) ? group : { ...group, firstAt: now, lastAt: now },
    ),
    series: queue.series.filter(({ at, holdSeconds }) => isPast(at) && now < at + holdSeconds + hour),
    sentAt: queue.sentAt.filter((at) => isPast(at) && now < at + hour),
  };
}
