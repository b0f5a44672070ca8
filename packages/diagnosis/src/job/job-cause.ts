// core: pure
import { hangText } from "@ringrift/presentation/internal";
import { type JobHang, type JobOutcome, rankEnds, type Verdict } from "@ringrift/protocol/internal";
import { describeFinding, describeLead, findingKind } from "../core/description.ts";
import { diagnoseLogs } from "../core/judge/diagnosis.ts";
import { leadSuspect } from "../core/judge/lead-suspect.ts";
import { reportedSuspect } from "../core/reported-finding.ts";
import { ruleOf } from "../core/rules/catalog.ts";
import { withSuspectText } from "../core/suspect.ts";
import type { Cause, JobEvidence } from "./cause.ts";
import { evictionCauses } from "./evictions.ts";
import { hasInvalidLoss } from "./failure.ts";
import { outlivedFault } from "./fault-aftermath.ts";
import { fitsFailure } from "./fault-fit.ts";
import { faultRole, faultWindowSeconds, isFatal, isFresh } from "./fault-role.ts";
import { nvlinkFailure } from "./nvlink-failure.ts";

/** The peers of a dead node give up after PyTorch's longest default timeout, 30 minutes. */
export const peerTimeoutSeconds = 2100;
const moreMemory = "Request more memory, or reduce the batch size or the number of data loader workers.";

export function collectEvidence(outcomes: readonly JobOutcome[], hang?: JobHang): JobEvidence {
  // A hung job failed when its progress stopped, however much later it exited.
  const parts = hang
    ? outcomes.map((part) => ({ ...part, firstExitAt: Math.min(part.firstExitAt, hang.since) }))
    : outcomes;
  const log = diagnoseLogs(
    parts.flatMap(({ logs }) => logs),
    { hasFailed: true },
  );
  const symptoms = {
    log,
    hang,
    isDistributed: parts.length > 1 || parts.some(({ world, ranks }) => (world ?? 0) > ranks),
    origin: hang?.stalled ? hang.nodeId : nodeOfRank({ parts }, log.rank),
  };
  const faults = parts.flatMap((part) =>
    [...part.faults, ...(part.standingFaults ?? [])]
      .filter((fault) => fault.link !== "node" || fitsFailure(fault, part, symptoms))
      .map((fault) => ({ fault, part })),
  );
  return {
    parts,
    log,
    hang,
    lead: describeLead(log),
    faults: faults.sort((a, b) => a.fault.at - b.fault.at),
  };
}

/** The first explanation that the evidence supports, from the most to the least conclusive. */
export function findCause(evidence: JobEvidence): Cause {
  const cause =
    failedGpu(evidence) ??
    hangCause(evidence) ??
    oomKill(evidence) ??
    evictedPod(evidence, "job") ??
    evictedPod(evidence, "node") ??
    lostNode(evidence) ??
    schedulerStop(evidence) ??
    corroboratedFault(evidence) ??
    nvlinkFailure(evidence) ??
    logCause(evidence);
  const invalid = evidence.parts.find(hasInvalidLoss);
  const isIncidental =
    cause.verdict === "scheduler" || cause.verdict === "unknown" || isInterrupted(evidence);
  if (invalid === undefined || !isIncidental || evidence.hang !== undefined) return cause;
  return {
    verdict: "job",
    summary: `The loss became ${invalid.loss}`,
    kind: "loss_invalid",
    rank: null,
    node: null,
    action: null,
  };
}

function isInterrupted({ log }: JobEvidence): boolean {
  return log.deciding[0]?.exception === "KeyboardInterrupt";
}

/** Whatever ended a hung job is a consequence. Only what can have caused the hang outranks it. */
function hangCause(evidence: JobEvidence): Cause | null {
  const { hang, log, parts, faults } = evidence;
  if (hang === undefined) return null;
  const { state = null, rank = null } = hang.stalled ?? {};
  const node = state === null || state === "missing" ? null : hang.nodeId;
  const before = {
    ...evidence,
    parts: parts.filter(({ endedAt }) => endedAt <= hang.detectedAt),
    faults: faults.filter(({ fault }) => fault.at <= hang.detectedAt),
  };
  const isLost = before.parts.some(({ nodeLoss }) => nodeLoss !== undefined) || state === "unreachable";
  const ofNode =
    oomKill(state === "exited" ? evidence : before) ??
    evictedPod(before, "job") ??
    evictedPod(before, "node") ??
    (isLost ? lostNode(evidence) : null) ??
    corroboratedFault(evidence);
  if (ofNode !== null) return ofNode.node === node ? { ...ofNode, rank: rank ?? ofNode.rank } : ofNode;
  const isVictim = state === "running" && rank !== null && log.rank !== rank;
  if (
    blames(evidence, "node", "storage") ||
    (blames(evidence, "job", "network") && !isVictim && !isInterrupted(evidence))
  )
    return logCause(evidence);
  const stop = state === "exited" ? schedulerStop(before) : null;
  return stop ?? ofHang(hang, node);
}

function ofHang(hang: JobHang, node: string | null): Cause {
  const { state = null, rank = null } = hang.stalled ?? {};
  return {
    verdict: state === "running" ? "job" : state === "unreachable" ? "node" : "unknown",
    isHang: true,
    kind: `hang:${state ?? "unknown"}`,
    summary: `The job was stuck: ${hangText(hang)}`,
    rank,
    node,
    action:
      state === "running"
        ? `Check what the stalled rank does${hang.step === null ? "" : ` after step ${hang.step}`}.`
        : "Check the storage and network of the job's nodes.",
  };
}

function blames({ log }: JobEvidence, ...verdicts: readonly Verdict[]): boolean {
  return verdicts.some((verdict) => verdict === log.verdict);
}

function nodeOfRank({ parts }: Pick<JobEvidence, "parts">, rank: number | null): string | null {
  const [only] = parts;
  if (parts.length === 1 && only !== undefined && (only.world ?? 1) <= only.ranks) return only.nodeId;
  const owners = parts.filter(({ rankIds }) => rank !== null && rankIds.includes(rank));
  return owners.length === 1 ? (owners[0]?.nodeId ?? null) : null;
}

function ofFault(
  evidence: JobEvidence,
  { fault, part }: JobEvidence["faults"][number],
  verdict: Verdict,
): Cause {
  const { rank } = evidence.log;
  const ofLog = rank !== null && part.rankIds.includes(rank) ? rank : null;
  return {
    verdict,
    summary: fault.summary,
    kind: fault.kind,
    rank: fault.rank ?? ofLog,
    node: part.nodeId,
    action: null,
    fault,
  };
}

function firstExit({ parts }: JobEvidence): number {
  return Math.min(...parts.map(({ firstExitAt }) => firstExitAt));
}

/** An error of the job's own stands against a fault that came only after it, or long before. */
function isOverruled(evidence: JobEvidence, { fault, part }: JobEvidence["faults"][number]): boolean {
  if (fault.at > (evidence.hang?.detectedAt ?? Number.POSITIVE_INFINITY) + faultWindowSeconds) return true;
  return blames(evidence, "job", "storage") && (fault.at > firstExit(evidence) + 1 || !isFresh(fault, part));
}

function failedGpu(evidence: JobEvidence): Cause | null {
  const hasGpuError = evidence.lead?.role === "symptom" || blames(evidence, "node");
  const found = evidence.faults.filter(
    (each) =>
      faultRole(each.fault) === "hardware" &&
      each.fault.link !== "node" &&
      (isFatal(each.fault, each.part) ||
        (hasGpuError && nodeOfRank(evidence, evidence.log.rank) === each.part.nodeId)) &&
      !isOverruled(evidence, each) &&
      !outlivedFault(evidence, each.fault),
  );
  return found[0] === undefined
    ? null
    : { ...ofFault(evidence, found[0], "node"), faultyNodes: nodesOf(found) };
}

function nodesOf(faults: JobEvidence["faults"]): readonly string[] {
  return [...new Set(faults.map(({ part }) => part.nodeId))];
}

function oomKill(evidence: JobEvidence): Cause | null {
  const { parts, faults, log } = evidence;
  // A rank that raised an error first can leave the others to fill the memory.
  const isSecondary = (rank: number | null): boolean =>
    blames(evidence, "node", "network", "storage") ||
    (blames(evidence, "job") && log.rank !== null && rank !== log.rank);
  const found = faults.find(({ fault }) => faultRole(fault) === "oom" && !isSecondary(fault.rank));
  if (found !== undefined) return { ...ofFault(evidence, found, "job"), action: moreMemory };
  const part = parts.find(
    ({ scheduler, first }) => scheduler?.state === "out_of_memory" || first?.how === rankEnds.outOfMemory,
  );
  if (part === undefined || isSecondary(log.rank)) return null;
  const rank = part.first?.how === rankEnds.outOfMemory ? part.first.rank : log.rank;
  const node = nodeOfRank(evidence, rank);
  return {
    verdict: "job",
    summary: "The job was OOM-killed",
    kind: "out_of_memory",
    rank,
    node,
    action: moreMemory,
  };
}

function evictedPod({ parts }: JobEvidence, verdict: Verdict): Cause | null {
  const [first, ...others] = parts.flatMap(({ scheduler, nodeId }) => {
    const cause = scheduler?.eviction && evictionCauses[scheduler.eviction];
    return cause?.verdict === verdict
      ? { ...cause, kind: `eviction:${scheduler?.eviction}`, rank: null, node: nodeId }
      : [];
  });
  if (first === undefined) return null;
  return others.length === 0
    ? first
    : { ...first, node: null, faultyNodes: [first, ...others].map(({ node }) => node) };
}

function lostNode(evidence: JobEvidence): Cause | null {
  const { parts } = evidence;
  const isNodeFail = parts.some(({ scheduler }) => scheduler?.state === "node_fail");
  // The peers of a dead node report network errors.
  const isConfirmed = ({ nodeLoss, confirmedLoss }: JobOutcome): boolean =>
    nodeLoss === "restarted" || confirmedLoss !== undefined;
  const isStopped = blames(evidence, "scheduler") && evidence.hang === undefined;
  if (!isNodeFail && (isStopped || blames(evidence, "job", "storage"))) return null;
  const exits = parts.filter(({ nodeLoss }) => nodeLoss === undefined).map(({ firstExitAt }) => firstExitAt);
  // An agent can also die alone, so the peers must have noticed, and soon enough.
  const isNoticed = ({ endedAt }: JobOutcome): boolean =>
    (isNodeFail ||
      evidence.hang !== undefined ||
      evidence.lead?.role === "consequence" ||
      blames(evidence, "network")) &&
    Math.min(...exits) >= endedAt - faultWindowSeconds &&
    Math.min(...exits) <= endedAt + peerTimeoutSeconds;
  const lost = parts.filter((part) => isConfirmed(part) || (part.nodeLoss === "down" && isNoticed(part)));
  const [part] = lost;
  if (part === undefined && !isNodeFail) return null;
  const what = part?.nodeLoss === "restarted" ? "restarted" : "stopped responding";
  const summary =
    part === undefined
      ? `${parts[0]?.job.kind === "kubernetes" ? "Kubernetes" : "Slurm"} reported a node failure`
      : lost.length > 1
        ? `${lost.length} nodes ${what}`
        : `The node ${what}`;
  // Nodes that vanish together may have lost their switch or their power.
  const verdict = lost.length > 1 && !lost.some(isConfirmed) && !isNodeFail ? "unknown" : "node";
  return {
    verdict,
    summary,
    kind: `node_loss:${part?.nodeLoss ?? "unknown"}`,
    rank: null,
    node: lost.length === 1 ? (part?.nodeId ?? null) : null,
    faultyNodes: lost.map(({ nodeId }) => nodeId),
    isNodeLoss: true,
    action: null,
  };
}

function schedulerStop(evidence: JobEvidence): Cause | null {
  const { parts } = evidence;
  const end = parts
    .flatMap(({ scheduler }) => scheduler ?? [])
    .find(({ state }) => state === "timeout" || state === "preempted");
  if (end === undefined) return null;
  // A job that hangs after an error runs into its time limit.
  const hasFailedBefore =
    firstExit(evidence) < (end.at ?? 0) - faultWindowSeconds ||
    parts.some(({ logs }) =>
      logs.flat().some((finding) => describeFinding(finding)?.verdict === "scheduler"),
    );
  if (hasFailedBefore && blames(evidence, "job", "node", "network", "storage")) return null;
  if (end.eviction !== undefined)
    return { ...evictionCauses[end.eviction], kind: `eviction:${end.eviction}`, rank: null, node: null };
  const rule = describeFinding({
    rule: end.state === "timeout" ? "time_limit" : "preempted",
    line: 0,
    rank: null,
  });
  return (
    rule && {
      verdict: "scheduler",
      summary: rule.summary,
      kind: end.state,
      rank: null,
      node: null,
      action: rule.action,
    }
  );
}

/** Of the faults of a whole node, a new one outranks a standing one, and a critical one a warning. */
function corroboratedFault(evidence: JobEvidence): Cause | null {
  const weight = ({ fault, part }: JobEvidence["faults"][number]): number =>
    2 * Number(isFresh(fault, part)) + Number(fault.severity === "critical");
  for (const each of evidence.faults.toSorted((a, b) => weight(b) - weight(a))) {
    const { fault } = each;
    const role = faultRole(fault);
    if (fault.link !== "node" || (role !== "hardware" && role !== "network" && role !== "storage")) continue;
    const faultyNodes = nodesOf([
      each,
      ...evidence.faults.filter((other) => other.fault.kind === fault.kind),
    ]);
    const cause = { ...ofFault(evidence, each, role === "hardware" ? "node" : role), faultyNodes };
    if (role === "storage" && fault.kind !== "network_mount_down" && !fault.isRemote)
      return { ...cause, isLocal: true };
    // The output names the failing rank and operation, which a mount or port cannot.
    return blames(evidence, "storage", "network")
      ? { ...logCause(evidence), node: cause.node, faultyNodes, fault }
      : cause;
  }
  return null;
}

/** The only rank that reported the exception which the output shows without a rank. */
function reportingRank({ parts, log }: JobEvidence): number | null {
  const exception = log.deciding[0]?.exception;
  const [only, ...others] = parts.filter(
    ({ first }) => exception !== undefined && first?.how.split(":")[0] === exception,
  );
  return others.length === 0 ? (only?.first?.rank ?? null) : null;
}

function logCause(evidence: JobEvidence): Cause {
  const { log, lead, faults, parts } = evidence;
  const verdict = log.verdict === "none" ? "unknown" : log.verdict;
  if (verdict === "unknown" && lead?.role === "cause")
    return {
      verdict,
      summary: "The logs show conflicting causes",
      kind: "conflict",
      rank: null,
      node: null,
      action: null,
    };
  const suspects = new Set(
    faults.filter(({ fault }) => fault.link !== "node").map(({ part }) => part.nodeId),
  );
  const ofGpu = verdict === "node" && suspects.size === 1 ? ([...suspects][0] ?? null) : null;
  const rank = log.rank ?? (verdict === "job" ? reportingRank(evidence) : null);
  const node = verdict === "scheduler" ? null : (nodeOfRank(evidence, rank) ?? ofGpu);
  const nodeIds = parts.map(({ nodeId }) => nodeId);
  const findings = parts.flatMap(({ logs }) => logs.flat());
  const named = leadSuspect(log, findings, (finding) => reportedSuspect(finding, nodeIds));
  // The agents know better on which node a rank ran, and which exited first.
  const suspect = named?.kind === "reporter" || (node !== null && named?.kind === "node") ? undefined : named;
  return {
    verdict,
    summary: withSuspectText(lead?.summary ?? "No cause found", suspect),
    kind: log.deciding[0] === undefined ? "unknown" : findingKind(log.deciding[0]),
    rank,
    node,
    action: lead?.action ?? null,
    resubmits: log.deciding[0] && ruleOf(log.deciding[0])?.resubmits,
  };
}
