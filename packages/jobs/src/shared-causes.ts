// core: pure

import type { Alert, OpenFault } from "@ringrift/protocol";
import { catalogEntry, jobOfSubject, stopsWork } from "@ringrift/protocol/internal";
import { reachingFaults } from "./reaching-faults.ts";
import type { RunningJob } from "./running-jobs.ts";
import { isLost, type PlacedRank, phaseOf } from "./runs/placed-rank.ts";
import { waitsForDisk } from "./runs/rank-signs.ts";
import { rasFinding } from "./runs/ras-findings.ts";
import { waitingBetweenBatches } from "./runs/waiting-ranks.ts";

type AlertIdentity = Pick<Alert, "node" | "kind" | "subject">;

/** What a job waits for. `collective`: all ranks wait, and none stands out. */
type Symptom = "storage" | "collective";

interface Hang {
  readonly since: number;
  readonly symptom: Symptom | null;
  /** The keys of the node faults that can explain it. */
  readonly faults: ReadonlySet<string>;
}

/** Jobs with different step times reach a broken resource at different moments. */
const togetherSeconds = 60;
/** A check can find a fault long after it began, and a job can outlast a fault for a while. */
const faultWindowSeconds = 300;

/**
 * Tells whether two alerts have one cause: a hang and a node fault that blocks the job, or two hangs that share
 * such a fault or began together with the same symptom.
 */
export function sharedCauses(
  hungJobs: readonly RunningJob[],
  faultsOf: (node: string) => readonly OpenFault[],
  now: number,
): (hang: AlertIdentity, other: AlertIdentity) => boolean {
  const hangs = new Map(
    hungJobs
      .filter((job) => !hasOwnCause(job))
      .map((job) => [`${job.owner.kind} ${job.owner.id}`, describe(job, faultsOf, now)]),
  );
  const hangOf = ({ subject }: AlertIdentity): Hang | undefined => {
    const job = jobOfSubject(subject);
    return job === null ? undefined : hangs.get(`${job.kind} ${job.id}`);
  };
  return (alert, other) => {
    const hang = hangOf(alert);
    if (hang === undefined) return false;
    if (other.node !== null) return hang.faults.has(faultKey(other.node, other));
    const second =
      other.kind === "job_stuck" || other.kind === "job_may_be_stuck" ? hangOf(other) : undefined;
    return second !== undefined && areRelated(hang, second);
  };
}

function areRelated(a: Hang, b: Hang): boolean {
  const areTogether =
    a.symptom !== null && a.symptom === b.symptom && Math.abs(a.since - b.since) <= togetherSeconds;
  return areTogether || [...a.faults].some((key) => b.faults.has(key));
}

/** A rank that was stopped or has exited explains the hang, whatever else is wrong. */
function hasOwnCause({ run }: RunningJob): boolean {
  return run.ranks.some((rank) => rank.process === "stopped" || isLost(rank));
}

function describe(job: RunningJob, faultsOf: (node: string) => readonly OpenFault[], now: number): Hang {
  const since = job.judged.since ?? now;
  const symptom = symptomOf(job, now);
  const blocks = (fault: OpenFault): boolean => {
    const lateSeconds = now - fault.ageSeconds - since;
    const blocked = catalogEntry(fault.kind)?.blocks;
    if (lateSeconds > faultWindowSeconds) return false;
    // A job may run for hours before it touches a file system that hangs.
    if (blocked === "storage" && symptom === "storage") return true;
    return lateSeconds >= -faultWindowSeconds && (blocked !== undefined || stopsWork(fault));
  };
  const keys = job.nodes.flatMap((node) =>
    reachingFaults(job.run, node, faultsOf(node))
      .filter(blocks)
      .map((fault) => faultKey(node, fault)),
  );
  return { since, symptom, faults: new Set(keys) };
}

/** The subject of a network mount is its file server, which is one cause on all nodes. */
function faultKey(node: string, { kind, subject }: Pick<Alert, "kind" | "subject">): string {
  return `${kind} ${kind === "network_mount_down" ? subject : node}`;
}

function symptomOf({ run, judged }: RunningJob, now: number): Symptom | null {
  const { ranks } = run;
  // Ranks that all wait for storage can be a batch apart.
  const waiting = waitingBetweenBatches(ranks.some((rank) => phaseOf(rank) === "step") ? ranks : [], now);
  const isLoading = (rank: PlacedRank): boolean =>
    (phaseOf(rank) === "data" && !waiting.has(rank)) || rank.stack?.state === "loader";
  // One rank in its loader is more likely a bug in that job.
  if (ranks.some((rank) => waitsForDisk(rank, now)) || 2 * ranks.filter(isLoading).length > ranks.length)
    return "storage";
  const isWaiting = ({ stack, load }: PlacedRank): boolean =>
    stack?.state === "communication" || load?.kind === "weak";
  // Different stacks suggest mismatched collectives, which are also a bug in that job.
  const areAlike = new Set(ranks.flatMap(({ stack }) => stack?.fingerprint ?? [])).size <= 1;
  // So do unequal counts of collectives.
  const hasOwnFinding = ["advancing", "unresponsive", "behind", "mismatch"].includes(
    rasFinding(run)?.state ?? "",
  );
  return judged.heldUpBy === null && !hasOwnFinding && ranks.length > 1 && ranks.every(isWaiting) && areAlike
    ? "collective"
    : null;
}
