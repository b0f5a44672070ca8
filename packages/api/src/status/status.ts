// core: pure

import { gpuCounts } from "@ringrift/cluster-monitor/internal";
import type { CurrentGate, Identity } from "@ringrift/cluster-state/internal";
import { electionOf } from "@ringrift/cluster-state/internal";
import { hitJobs } from "@ringrift/jobs/internal";
import type { MeshStatus } from "@ringrift/mesh";
import { gateText } from "@ringrift/pipeline/internal";
import { unmonitoredSources } from "@ringrift/presentation/internal";
import type {
  HealthCheckResult,
  NodeHealth,
  StageReport,
  StatusCluster,
  StatusDocument,
  ThresholdValues,
} from "@ringrift/protocol";
import type { StatusNode, StatusPipeline, StatusStage } from "@ringrift/protocol/internal";
import { meshView } from "./mesh-view.ts";

/** Reports missing servers, because a reduced quorum would otherwise look like a full one. */
export function missingServerReasons(cluster: StatusCluster, differing: readonly string[]): string[] {
  const { held, voters } = cluster.quorum;
  const missing = voters.filter(({ reachable }) => !reachable).map(({ id }) => id);
  // The score's reasons already report a lost quorum.
  if (!held || missing.length === 0) return [];
  const more = cluster.election.tolerance;
  const verb = missing.length === 1 ? "is" : "are";
  const what = missing.some((id) => differing.includes(id)) ? "voting" : "responding";
  return [
    `${missing.length} of ${voters.length} servers ${verb} not ${what}: ${missing.join(", ")}. ${more}`,
  ];
}

/** The leader, the quorum and the state of every connection. */
export function statusCluster(
  identity: Identity,
  mesh: MeshStatus,
  credentials: HealthCheckResult | null,
): StatusCluster {
  const counts = { alive: 0, suspect: 0, down: 0, left: 0 };
  for (const member of mesh.members) counts[member.link] += 1;
  const { held, have, need, voters } = mesh.quorum;
  return {
    id: identity.clusterId,
    leaderId: mesh.leaderId,
    epoch: mesh.epoch,
    elector: mesh.elector?.kind ?? identity.elector,
    quorum: { held, have, need, voters },
    election: electionOf(mesh),
    counts,
    ageSeconds: mesh.statusAgeSeconds,
    mesh: meshView(mesh, credentials),
  };
}

/** Excludes retired nodes, except this one: a retired node still shows its own daemons and stages. */
export function nodesInUse(nodes: readonly NodeHealth[], ownId: string): readonly NodeHealth[] {
  return nodes.filter(({ id, retired }) => retired === null || id === ownId);
}

export function statusDaemons(nodes: readonly NodeHealth[]): StatusDocument["daemons"] {
  return nodes.flatMap(({ id, link, daemons }) => {
    const age = link === "down" || link === "left" ? ({ stale: true } as const) : {};
    return daemons.map((daemon) => ({ node: id, ...daemon, ...age }));
  });
}

/** The gate state, and the pipeline stages of these nodes. */
export function statusPipeline(
  gate: CurrentGate,
  nodes: readonly NodeHealth[],
  thresholds: ThresholdValues,
): StatusPipeline {
  return {
    state: gate.state,
    known: gate.known,
    reasons: gate.reasons,
    text: gateText(gate, thresholds),
    ...(gate.unasked ? { unasked: true } : {}),
    ageSeconds: gate.ageSeconds === null ? null : round(gate.ageSeconds),
    stages: nodes.flatMap((node) => node.stages.map((stage) => statusStage(node, stage))),
  };
}

function statusStage({ id, link, circuits }: NodeHealth, report: StageReport): StatusStage {
  const { stage, reason, limitSeconds, source, failure, step, loss } = report;
  const isFailing = circuits.some(({ name, state }) => name === stage && state !== "closed");
  const ages = [report.progressAgeSeconds, report.successAgeSeconds, report.dataAgeSeconds];
  const known = ages.filter((age) => age !== null);
  const isSilent = link === "down" || link === "left";
  return {
    node: id,
    stage,
    ...(isSilent
      ? { state: "unknown", reason: "node unreachable" }
      : { state: isFailing ? "degraded" : report.state, reason }),
    ageSeconds: known.length === 0 ? null : round(Math.min(...known)),
    limitSeconds,
    ...(source === undefined ? {} : { source }),
    ...(failure && { failure: { text: failure.text, ageSeconds: round(failure.ageSeconds) } }),
    ...(step && { step: { ...step, ageSeconds: round(step.ageSeconds) } }),
    ...(loss && { loss: { ...loss, ageSeconds: round(loss.ageSeconds) } }),
  };
}

/** The node details endpoint returns more. */
const maxGpuErrors = 8;

export function statusNode(node: NodeHealth): StatusNode {
  const notMonitored = node.unmonitored ?? unmonitoredSources(node.checks);
  return {
    id: node.id,
    role: node.role,
    link: node.link,
    state: node.state,
    status: node.status,
    score: node.score,
    lastSeenSeconds: node.lastSeenSeconds === null ? null : round(node.lastSeenSeconds),
    reportAgeSeconds: node.reportAgeSeconds === null ? null : round(node.reportAgeSeconds),
    gpus: gpuCounts(node),
    hitJobs: hitJobs(node),
    faults: node.faults,
    reasons: node.reasons,
    retired: node.retired,
    gpuErrors: node.gpuErrors.slice(-maxGpuErrors),
    ...(notMonitored.length === 0 ? {} : { notMonitored }),
  };
}

export function round(seconds: number): number {
  return Math.round(seconds * 1000) / 1000;
}
