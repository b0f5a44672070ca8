// core: pure
import type { GroupMember } from "@ringrift/protocol/internal";

type Closed = Pick<GroupMember, "subject" | "resolution">;

/** The worst first. */
const nonRecoveries = ["failed", "restarted", "ended", "removed"] as const;

function isOfJob({ subject }: Closed): boolean {
  return subject.startsWith("job:");
}

/** Whether a job's alert closed although the job is not known to have resumed. */
export function hasUnrecoveredJob(members: readonly Closed[]): boolean {
  const bySubject = Map.groupBy(members.filter(isOfJob), ({ subject }) => subject);
  return [...bySubject.values()].some((alerts) =>
    alerts.every(({ resolution }) => resolution !== "recovered"),
  );
}

/** The first word of a closing title, and the words before its duration. Read alone, it must not suggest a false recovery. */
export function closingTitle(members: readonly Closed[]): readonly [status: string, outcome: string] {
  const count = (resolution: string): number =>
    members.filter((each) => each.resolution === resolution).length;
  const worst = nonRecoveries.find((resolution) => count(resolution) > 0);
  const status = hasUnrecoveredJob(members) ? "CLOSED" : "RESOLVED";
  if (worst === undefined)
    return [
      status,
      status === "RESOLVED" && members.length > 0 && members.every(isOfJob) ? "resumed after" : "lasted",
    ];
  if (count(worst) < members.length) return [status, `${count(worst)} ${worst} after`];
  return [worst === "removed" ? status : worst.toUpperCase(), `${worst} after`];
}
