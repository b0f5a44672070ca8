// core: pure
import type { Drain } from "@ringrift/protocol";

/**
 * How the reasons begin that Slurm writes by itself, mostly for a node that has less than slurm.conf says.
 *
 * They are known by their words and not by their user, since `SlurmUser` may be root, as people are too.
 */
const ofSlurm =
  /^(?:none$|gres\/|Low (?:CPUs|RealMemory|TmpDisk|socket)|Bad core count|CoreSpec differ|Could not unpack gres|Reported active features|Failed to (?:parse dynamic_conf|set topology)|Not responding|Node unexpectedly rebooted|[Rr]eboot (?:ASAP|requested|issued|complete|timed out)|ResumeTimeout|Kill task failed|Prolog(?: error|\/)|Epilog error|Duplicate jobid|[Bb]atch job complete failure|Job env setup error)/;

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
      ? drain.scheduler === "slurm" && ofSlurm.test(drain.reason)
      : drain.alert === before.alert;
  if (!isOwn) return drain;
  const { alert, since, repairBoot } = before;
  return { ...(repairBoot === undefined ? {} : { repairBoot }), ...drain, alert, since };
}
