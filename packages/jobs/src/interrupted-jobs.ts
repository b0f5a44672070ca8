// core: pure
import type { EndedJob, JobOwner, NodeHealth, OpenFault } from "@ringrift/protocol";
import { isSameFault, jobText } from "@ringrift/protocol/internal";
import { isKnown } from "./live-parts.ts";

/** A check can find a fault this long after the job that it ended. */
const faultLagSeconds = 90;

export const maxHitJobs = 8;

/**
 * The jobs whose ranks exited when an open fault of the node began, and those that ran when it stopped
 * responding. The node cannot know whether a job has ended on its other nodes.
 */
export function hitJobs(node: NodeHealth): readonly string[] {
  // A job that starts again keeps its number, and may end each time that a fault comes back.
  const texts = interruptedJobs(node).map(
    ({ job, isLost, ranks }) => `${jobText(job)} ${isLost ? "was running on it" : lostRanksText(ranks)}`,
  );
  return [...new Set(texts)].slice(0, maxHitJobs);
}

/** An old saved record has no count. */
function lostRanksText(ranks = 0): string {
  return ranks === 0 ? "lost ranks" : `lost ${ranks} ${ranks === 1 ? "rank" : "ranks"}`;
}

/** The jobs that ended with one of the node's open faults, or were running when it went down. */
export function interruptedJobs(
  node: NodeHealth,
): readonly { readonly job: JobOwner; readonly isLost: boolean; readonly ranks?: number | undefined }[] {
  const { faults, endedJobs, link, state, jobs } = node;
  if (endedJobs.length === 0 && link !== "down") return [];
  // A fault that began after the job had ended is a recurrence.
  const isOpen = ({ fault, endedAt }: EndedJob): boolean =>
    faults.some((open) => isSameFault(open, fault) && earliestOnset(open, node) <= endedAt + faultLagSeconds);
  const lost = link === "down" && state === "offline" && isKnown(node) ? (jobs ?? []) : [];
  return [
    ...endedJobs.filter(isOpen).map((job) => ({ job, isLost: false, ranks: job.ranks })),
    ...lost.filter(({ kind }) => kind !== "unknown").map((job) => ({ job, isLost: true })),
  ];
}

/** Faults have only an age. The node's last check dates its last report, on the clock of `endedAt`. */
function earliestOnset({ ageSeconds }: OpenFault, { checks, reportAgeSeconds }: NodeHealth): number {
  return Math.max(...checks.map(({ observedAt }) => observedAt)) + (reportAgeSeconds ?? 0) - ageSeconds;
}
