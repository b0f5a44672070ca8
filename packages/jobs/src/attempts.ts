// core: pure
import type { ListedEvent } from "@ringrift/protocol";
import { type JobOutcome, readOccurrence } from "@ringrift/protocol/internal";
import { jobKey } from "./job-key.ts";

/** One node's part of an attempt, with the events that describe it. */
export interface AttemptPart extends JobOutcome {
  readonly seqs: readonly number[];
  readonly recordedAt: number;
  /** Read from `JOB_ENDED`, which is all that old history contains. */
  readonly isLegacy: boolean;
}

export const attemptEvents: readonly string[] = ["JOB_ENDED", "JOB_OUTCOME"];
/** Parts that are further apart in time never belong together. */
export const attemptGapSeconds = 600;
/** The nodes of a job start their ranks within this time, even if the first has already crashed. */
const launchSeconds = 60;
/** A node's clock may be adjusted between a record and its revision. */
const sameStartSeconds = 5;
/** `JOB_ENDED` is recorded at least this long after the last exit. */
const legacyDelaySeconds = 15;

/** Null for any other event. */
export function readPart({ name, data, time, seq }: ListedEvent): AttemptPart | null {
  const event = readOccurrence(name, data);
  if (event?.name === "JOB_OUTCOME") return { ...event.data, seqs: [seq], recordedAt: time, isLegacy: false };
  if (event?.name !== "JOB_ENDED") return null;
  const times = {
    firstExitAt: event.data.first?.at ?? time,
    endedAt: time,
    lastSeenAt: time - legacyDelaySeconds,
  };
  const unknown = {
    world: null,
    rankIds: [],
    scheduler: null,
    faults: [],
    output: "missed",
    logs: [],
  } as const;
  return { ...event.data, ...times, ...unknown, seqs: [seq], recordedAt: time, isLegacy: true };
}

export function startOf({ startedAt, lastSeenAt }: AttemptPart): number {
  return startedAt ?? lastSeenAt;
}

/** Groups parts into attempts, each ordered by start. The result does not depend on the order in which they arrived. */
export function groupAttempts(parts: readonly AttemptPart[]): readonly (readonly AttemptPart[])[] {
  return [...Map.groupBy(parts, ({ job, nodeId }) => jobKey(job, nodeId)).values()].flatMap((ofJob) => {
    const current = [...Map.groupBy(ofJob, ({ nodeId }) => nodeId).values()].flatMap(withoutRevised);
    const nextStarts = new Map(
      current.map((part, index) => {
        const next = current[index + 1];
        return [part, next?.nodeId === part.nodeId ? startOf(next) : Number.POSITIVE_INFINITY];
      }),
    );
    const closed: AttemptPart[][] = [];
    let open: AttemptPart[][] = [];
    for (const part of current.sort(byStart)) {
      const isOver = (group: readonly AttemptPart[]): boolean =>
        group.every(({ lastSeenAt }) => lastSeenAt + attemptGapSeconds < startOf(part));
      const linked = groupsOf(part, open, nextStarts);
      const others = open.filter((group) => !linked.includes(group));
      closed.push(...others.filter(isOver));
      open = [...others.filter((group) => !isOver(group)), [...linked.flat(), part]];
    }
    return [...closed, ...open].map((group) => group.sort(byStart));
  });
}

/**
 * The groups that a part joins into one attempt. Launches of a crash loop are closer than the nodes of a slow start.
 *
 * @param nextStarts When the job was next launched on each part's node.
 */
function groupsOf(
  part: AttemptPart,
  open: readonly AttemptPart[][],
  nextStarts: ReadonlyMap<AttemptPart, number>,
): readonly AttemptPart[][] {
  const start = startOf(part);
  const outlasts = ({ lastSeenAt }: AttemptPart): boolean =>
    lastSeenAt > start + 1 + Math.min(launchSeconds, (part.endedAt - start) / 2);
  const isSuperseded = (other: AttemptPart): boolean =>
    (nextStarts.get(other) ?? 0) - start < start - startOf(other);
  const linked: AttemptPart[][] = [];
  for (const group of open.toReversed()) {
    const nodes = new Set([part, ...linked.flat()].map(({ nodeId }) => nodeId));
    const isRelaunch = group.some(({ nodeId }) => nodes.has(nodeId));
    if (
      group.some(
        (other) => isSameAttempt(other, part) && (outlasts(other) || !(isRelaunch || isSuperseded(other))),
      )
    )
      linked.push(group);
  }
  return linked;
}

function byStart(a: AttemptPart, b: AttemptPart): number {
  return (
    startOf(a) - startOf(b) ||
    Number(a.nodeId > b.nodeId) - Number(a.nodeId < b.nodeId) ||
    a.recordedAt - b.recordedAt
  );
}

/** Of the records that describe the same end on one node, keeps the best informed. */
function withoutRevised(ofNode: readonly AttemptPart[]): readonly AttemptPart[] {
  const quality = ({ nodeLoss, confirmedLoss, isLegacy }: AttemptPart): number =>
    nodeLoss === "down" ? [undefined, "gone", "rebooted"].indexOf(confirmedLoss) : isLegacy ? 3 : 4;
  const kept: AttemptPart[] = [];
  for (const part of ofNode.toSorted(byStart)) {
    // Sorted by start, so a revision is among the last few.
    const earlier = kept.slice(-16).find((other) => isSameEnd(other, part));
    if (earlier === undefined) {
      kept.push(part);
      continue;
    }
    const isBetter = (quality(part) - quality(earlier) || part.recordedAt - earlier.recordedAt) >= 0;
    const [best, other] = isBetter ? [part, earlier] : [earlier, part];
    // Slurm's state can follow hours after the exit, and `JOB_ENDED` has only the time of its event.
    const first = best.isLegacy && other.isLegacy && other.endedAt < best.endedAt ? other : best;
    kept[kept.lastIndexOf(earlier)] = {
      ...best,
      seqs: [...earlier.seqs, ...part.seqs],
      endedAt: first.endedAt,
      lastSeenAt: first.lastSeenAt,
    };
  }
  return kept.map((part) => withReboot(part, ofNode));
}

/** After a reboot, only the leader knows whether and when the node crashed, and what it had last reported. */
function withReboot(part: AttemptPart, ofNode: readonly AttemptPart[]): AttemptPart {
  if (part.confirmedLoss === "rebooted") return { ...part, nodeLoss: "restarted", failed: true };
  if (part.nodeLoss !== "restarted") return part;
  const [down] = ofNode
    .filter(
      ({ confirmedLoss, seqs }) =>
        confirmedLoss === "rebooted" && seqs.some((seq) => part.seqs.includes(seq)),
    )
    .sort((a, b) => b.endedAt - a.endedAt);
  if (down === undefined) return part;
  const { step, loss, checkpoint, firstExitAt, endedAt, lastSeenAt, command, log, requeue } = down;
  const reported = { step, loss, checkpoint, command, ...(log && { log }), ...(requeue && { requeue }) };
  return { ...part, ...reported, firstExitAt, endedAt, lastSeenAt, confirmedLoss: "rebooted" };
}

/** @param later Started no earlier than `earlier`, on the same node. */
function isSameEnd(earlier: AttemptPart, later: AttemptPart): boolean {
  if (earlier.nodeLoss === "down" || later.nodeLoss === "down")
    return startOf(later) <= Math.max(earlier.lastSeenAt, startOf(earlier) + sameStartSeconds);
  if (
    earlier.job.kind === "user" &&
    !earlier.isLegacy &&
    !later.isLegacy &&
    earlier.meeting !== later.meeting
  )
    return false;
  if (earlier.startedAt === null || later.startedAt === null)
    return earlier.isLegacy !== later.isLegacy && Math.abs(earlier.recordedAt - later.recordedAt) < 1;
  const isNextLaunch = earlier.pid !== undefined && later.pid !== undefined && earlier.pid !== later.pid;
  if (isNextLaunch && later.startedAt >= earlier.lastSeenAt) return false;
  const isSameStart = later.startedAt - earlier.startedAt < sameStartSeconds;
  // A released agent repeats an end only to add Slurm's state.
  const isRepeat = earlier.job.kind === "slurm" && earlier.reason !== later.reason;
  return isSameStart && (!earlier.isLegacy || !later.isLegacy || isRepeat);
}

/** @param later Started no earlier than `earlier`. */
function isSameAttempt(earlier: AttemptPart, later: AttemptPart): boolean {
  if (earlier.nodeId === later.nodeId || areStrangers(earlier.job, later.job)) return false;
  const isEndNear = Math.abs(earlier.endedAt - later.endedAt) <= attemptGapSeconds;
  if (earlier.startedAt === null || later.startedAt === null) return isEndNear;
  if (later.startedAt > Math.max(earlier.lastSeenAt, earlier.startedAt + launchSeconds)) return false;
  if (isRequeuedAs(earlier, later)) return false;
  if (earlier.job.kind !== "user") return true;
  // One user's runs on two nodes need not be related.
  if (earlier.isLegacy || later.isLegacy) return isEndNear;
  return earlier.meeting === later.meeting && isDistributed(earlier) && isDistributed(later);
}

/** A requeued job can start on other nodes sooner than the nodes of one slow launch start their ranks. */
function isRequeuedAs(earlier: AttemptPart, later: AttemptPart): boolean {
  if (earlier.job.kind !== "slurm" || startOf(later) <= earlier.endedAt) return false;
  return (
    startOf(later) > (earlier.scheduler?.at ?? Number.POSITIVE_INFINITY) + sameStartSeconds ||
    earlier.rankIds.some((rank) => later.rankIds.includes(rank))
  );
}

/** A node without a Slurm client cannot verify a job ID. A bare UID may be the same user, and a job can use sudo. */
function areStrangers(a: JobOutcome["job"], b: JobOutcome["job"]): boolean {
  return (
    a.kind === "slurm" && a.user !== b.user && [a, b].every(({ user }) => !/^(?:\d*|root)$/.test(user ?? ""))
  );
}

export function isDistributed({ world, ranks }: Pick<JobOutcome, "world" | "ranks">): boolean {
  return (world ?? 0) > ranks;
}

/** Each node's last part. Its earlier ones were restarted while the rest of the job kept running. */
export function finalParts(attempt: readonly AttemptPart[]): readonly AttemptPart[] {
  return [...new Map(attempt.map((part) => [part.nodeId, part])).values()];
}
