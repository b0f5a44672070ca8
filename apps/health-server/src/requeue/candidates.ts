// core: pure

import { fatalFault, faultRole, followsTraining, type StoredJob } from "@ringrift/job-tracker/internal";
import type { RunningJob } from "@ringrift/jobs";
import {
  causingFault,
  coincidingFault,
  describeHang,
  hangDoubt,
  isHung,
  isLost,
  isObservedHang,
  rasDoubt,
} from "@ringrift/jobs/internal";
import { hangText } from "@ringrift/presentation/internal";
import type { AlertRow, NodeHealth, OpenFault } from "@ringrift/protocol";
import { isGroupAlert, jobOwnerOf, memberKindOf } from "@ringrift/protocol/internal";
import type { Candidate, ObservedAttempt } from "@ringrift/recovery/internal";

/** By then, the agents have linked any fault to the failure. */
const confirmationSeconds = 75;

export interface ClusterFacts {
  readonly faultsOf: (node: string) => readonly OpenFault[];
  /** See `incidentNodes`. */
  readonly inIncident: ReadonlySet<string>;
  readonly now: number;
  /** The wall clock minus `now`. */
  readonly aheadSeconds: number;
}

/** The nodes of open network incidents. */
export function incidentNodes(alerts: readonly AlertRow[]): ReadonlySet<string> {
  const open = alerts.filter(({ state }) => state !== "resolved");
  const isNetwork = ({ kind, subject }: AlertRow): boolean =>
    kind === "nodes_down_together" || /^(?:port|nvlink)_/.test(memberKindOf(subject));
  const incidents = new Set(
    open.filter((alert) => isGroupAlert(alert) && isNetwork(alert)).map(({ id }) => id),
  );
  return new Set(
    open.flatMap(({ node, explainedBy }) => (node !== null && incidents.has(explainedBy ?? "") ? node : [])),
  );
}

/** The next attempt would meet the same fault, and a hung job can resume when it clears. */
function hasSharedFault(nodes: readonly string[], { faultsOf, inIncident }: ClusterFacts): boolean {
  const withFault = (test: (fault: OpenFault) => boolean): number =>
    nodes.filter((node) => faultsOf(node).some((fault) => fault.severity !== "info" && test(fault))).length;
  return (
    nodes.some((node) => inIncident.has(node)) ||
    withFault(({ kind }) => kind === "network_mount_down") > 0 ||
    withFault((fault) => faultRole(fault) === "network" || fault.kind === "volume_disconnected") > 1
  );
}

function canInterrupt(fault: OpenFault): boolean {
  return ["hardware", "network", "storage"].includes(faultRole(fault) ?? "");
}

/** Whether the node reports, and has no fault for which a restart would exclude it. */
export function isFitForJobs({ state, faults }: NodeHealth): boolean {
  return (
    (state === "healthy" || state === "degraded") &&
    !faults.some((fault) => fault.severity !== "info" && canInterrupt(fault))
  );
}

export function runningAttempt(
  { owner, nodes, exitedNodes = [], run, judged, requeue }: RunningJob,
  aheadSeconds: number,
): ObservedAttempt {
  return {
    job: owner,
    nodes: [...new Set([...nodes, ...exitedNodes])],
    startedAt: run.startedAt === null ? 0 : run.startedAt + aheadSeconds,
    checkpointAt: judged.checkpoint && judged.checkpoint.at + aheadSeconds,
    appends: requeue?.appends ?? false,
    uid: requeue?.uid,
  };
}

export function startCandidate(job: RunningJob, aheadSeconds: number): Candidate {
  const attempt = runningAttempt(job, aheadSeconds);
  return { ...attempt, kind: "start", since: attempt.startedAt, cause: "", faultyNode: null, obstacle: null };
}

/** Null unless the job is hung, or a fault of its GPU may have stopped it. */
export function runningCandidate(
  job: RunningJob,
  previous: StoredJob | undefined,
  cluster: ClusterFacts,
): Candidate | null {
  const { faultsOf, now, aheadSeconds } = cluster;
  const fatal = fatalFault(job, faultsOf, now);
  if (isHung(job.judged) && (fatal === null || fatal.certainty === "doubtful"))
    return hangCandidate(job, cluster);
  if (fatal === null) return null;
  const candidate = {
    ...runningAttempt(job, aheadSeconds),
    kind: "hang",
    since: fatal.since + aheadSeconds,
    cause: `${fatal.node}: ${fatal.fault.summary}`,
    faultyNode: fatal.node,
  } as const;
  if (fatal.certainty === "doubtful" || followsTraining(previous, job.judged.step))
    return { ...candidate, obstacle: "not_stopped" };
  const doubt = hangDoubt(job, now);
  const ownDoubt = doubt === "rank_failed" ? null : doubt;
  return {
    ...candidate,
    fatal: fatal.certainty,
    obstacle: hasSharedFault(job.nodes, cluster) ? "shared_fault" : (ownDoubt ?? rasDoubt(job)),
  };
}

/** Null for ranks that report over HTTP, which any client can claim. */
function hangCandidate(job: RunningJob, cluster: ClusterFacts): Candidate | null {
  if (job.run.ranks.some(({ pid }) => pid === 0)) return null;
  const { now, aheadSeconds } = cluster;
  const since = job.judged.since ?? now;
  const nodeFaults = (node: string): readonly OpenFault[] => cluster.faultsOf(node).filter(canInterrupt);
  const found = causingFault(job, since, nodeFaults, now) ?? coincidingFault(job, since, nodeFaults, now);
  const hit = job.run.ranks.filter(
    ({ node, gpu }) => node === found?.node && found.fault.subject === `gpu:${gpu}`,
  );
  // A faulty GPU that no rank is known to use may be another job's. Its node is still worth avoiding.
  const isCause = found !== null && (hit.length > 0 || !found.fault.subject.startsWith("gpu:"));
  const doubt = hangDoubt(job, now);
  const ownDoubt = doubt === "rank_failed" && hit.some(isLost) ? null : doubt;
  const obstacle = hasSharedFault(job.nodes, cluster) ? "shared_fault" : (ownDoubt ?? rasDoubt(job));
  const hang = describeHang(job, now, aheadSeconds);
  const isConfirmed = isObservedHang(job);
  return {
    ...runningAttempt(job, aheadSeconds),
    kind: "hang",
    since: since + aheadSeconds,
    cause: isCause
      ? `${found.node}: ${found.fault.summary}`
      : `The job ${isConfirmed ? "was" : "may be"} stuck${hang ? `: ${hangText(hang)}` : ""}`,
    faultyNode: found?.node ?? null,
    obstacle: isConfirmed ? obstacle : "suspected",
  };
}

/** Whether the failure may have been an interruption, although no agent confirmed one. */
function isUnconfirmed({ job, stoppedAs }: StoredJob, { now, aheadSeconds }: ClusterFacts): boolean {
  const verdict = job.diagnosis?.verdict;
  const isExplained = verdict === "scheduler" || (verdict === "job" && job.hungSince === undefined);
  return !isExplained && stoppedAs === undefined && now + aheadSeconds - job.endedAt >= confirmationSeconds;
}

export function failureCandidate(record: StoredJob, cluster: ClusterFacts): Candidate | null {
  const { job, interruption } = record;
  if (interruption === undefined && !isUnconfirmed(record, cluster)) return null;
  const {
    since = job.hungSince ?? job.endedAt,
    faultyNode = null,
    appends = false,
    uid,
  } = interruption ?? {};
  const obstacle = hasSharedFault(job.nodes, cluster) ? "shared_fault" : null;
  const node = faultyNode ?? (job.diagnosis?.verdict === "node" ? job.diagnosis.node : null);
  return {
    kind: "failure",
    job: jobOwnerOf(job),
    nodes: job.nodes,
    startedAt: job.startedAt ?? 0,
    endedAt: job.endedAt,
    checkpointAt: job.checkpoint?.at ?? null,
    ...(record.awaitsScheduler && { awaitsScheduler: true }),
    ...(interruption?.isCrash && { isCrash: true }),
    since,
    faultyNode,
    appends,
    uid,
    cause: `${node === null ? "" : `${node}: `}${job.diagnosis?.summary ?? job.why}`,
    obstacle: interruption === undefined ? "unconfirmed" : obstacle,
  };
}
