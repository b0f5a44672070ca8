// core: pure

/** Each is followed at most by details in parentheses. */
const fixedReasons = [
  "none",
  "Low (?:CPUs|RealMemory|TmpDisk|socket\\*core\\*thread count)",
  "Bad core count",
  "CoreSpec differ",
  "Could not unpack gres data",
  "Not responding",
  "Node unexpectedly rebooted",
  "[Rr]eboot (?:ASAP|requested|issued|complete|timed out)",
  "ResumeTimeout reached",
  "Kill task failed",
  "(?:Prolog|Epilog|Job env setup) error",
  "Prolog/Epilog failure",
  "Duplicate jobid",
  "[Bb]atch job complete failure",
  "SlurmdSpoolDir is full",
];
const fixedReason = new RegExp(`^(?:${fixedReasons.join("|")})(?: \\([^()]*[=<][^()]*\\))?$`);
const routineReason = /^(?:none|[Rr]eboot (?:ASAP|requested|issued|complete))$/;
/** These continue with text that varies. */
const openReason =
  /^(?:gres\/\S+ (?:count (?:too low|reported|changed)|type (?:\(|changed)|file count|GRES )|Reported active features \(|Failed to (?:parse dynamic_conf|set topology))/;

/**
 * Whether Slurm itself writes this reason. It is recognized by its text and not by its user, because `SlurmUser` and
 * operators can both be root. An operator's reason can begin with the same words, so the whole text must match.
 */
export function isSlurmReason(reason: string): boolean {
  const parts = reason.split(/ : |, /);
  const openFrom = parts.findIndex((part) => openReason.test(part));
  return (openFrom < 0 ? parts : parts.slice(0, openFrom)).every((part) => fixedReason.test(part));
}

/** Whether Slurm can have written this over the reason of a drain. It reports a failed prolog only on a node in service. */
export function mayReplaceReason(reason: string): boolean {
  return isSlurmReason(reason) && !/^(?:Prolog|Job env setup) error/.test(reason);
}

/** The reason without what Slurm has appended. */
export function withoutSlurmText(reason: string): string {
  return reason
    .split(" : ")
    .filter((part) => !isSlurmReason(part))
    .join(" : ")
    .trim();
}

/** Whether Slurm wrote this reason because of a failure, as opposed to a requested reboot or no reason at all. */
export function isSlurmFailure(reason: string): boolean {
  return isSlurmReason(reason) && !reason.split(/ : |, /).every((part) => routineReason.test(part));
}
