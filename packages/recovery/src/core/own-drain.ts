// core: pure

import type { Drain } from "@ringrift/protocol";
import { isManagedDrain } from "@ringrift/protocol/internal";
import {
  isForeignDrain,
  mayReplaceReason,
  type ScheduledNode,
  withoutSlurmText,
} from "@ringrift/scheduler/internal";

/**
 * A drain of ours that never ended is still ours where Slurm itself changed its reason, and it began when it began. One
 * whose reason a person changed is theirs.
 *
 * @param before What was known of the node at the last look.
 */
export function keepOwn(drain: Drain, before: Drain | undefined): Drain {
  if (drain.alert !== null && before !== undefined && wasAnnotated(drain, before)) {
    const { repairBoot: _, ...manual } = drain;
    return { ...manual, alert: null };
  }
  if (before?.alert == null || drain.state !== undefined) return drain;
  const isOwn =
    drain.alert === null
      ? drain.scheduler === "slurm" && mayReplaceReason(drain.reason)
      : drain.alert === before.alert;
  if (!isOwn) return drain;
  const { alert, since, repairBoot } = before;
  return { ...(repairBoot === undefined ? {} : { repairBoot }), ...drain, alert, since };
}

/** Whether an operator has appended to the reason of an automatic drain, which leaves its mark in place. */
function wasAnnotated(drain: Drain, before: Drain): boolean {
  const [now, earlier] = [withoutSlurmText(drain.reason), withoutSlurmText(before.reason)];
  if (before.alert === null) return now === earlier;
  return before.alert === drain.alert && earlier !== "" && now !== earlier && now.startsWith(earlier);
}

/**
 * Whether the node has a drain that neither automation nor a scheduler's timer will end.
 *
 * @param before The node's drain according to the leader. Null if the leader's state is unknown.
 */
export function hasLastingDrain(
  { drain, resumesAfter }: ScheduledNode,
  before: Drain | undefined | null,
): boolean {
  if (drain === null || resumesAfter === "timer" || isManagedDrain(drain)) return false;
  // Slurm may have replaced our mark.
  if (before === null) return isForeignDrain(drain) && !mayReplaceReason(drain.reason);
  return isForeignDrain(keepOwn(drain, before));
}
