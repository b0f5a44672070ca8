// core: pure

import type { Drain } from "@ringrift/protocol";
import { isSlurmReason } from "@ringrift/scheduler/internal";

/**
 * A drain of ours that never ended is still ours where Slurm itself changed its reason, and it began when it began. One
 * whose reason a person changed is theirs.
 *
 * @param before What was known of the node at the last look.
 */
export function keepOwn(drain: Drain, before: Drain | undefined): Drain {
  if (before?.alert == null || drain.state !== undefined) return drain;
  const isOwn =
    drain.alert === null
      ? drain.scheduler === "slurm" && isSlurmReason(drain.reason)
      : drain.alert === before.alert;
  if (!isOwn) return drain;
  const { alert, since, repairBoot } = before;
  return { ...(repairBoot === undefined ? {} : { repairBoot }), ...drain, alert, since };
}
