// core: pure
import { jobKey, type RunningJob, runningJobs } from "@ringrift/jobs";
import { causingFault, isHung } from "@ringrift/jobs/internal";
import type { Drain, NodeHealth } from "@ringrift/protocol";
import type { ClusterAllocations, NodeAllocations } from "@ringrift/protocol/internal";
import { causeOf, faultName, isOutage } from "./causes.ts";
import { type GpuContext, gpuShares, type JobActivity } from "./gpu-shares.ts";
import type { NodeSample, Share } from "./sample.ts";

export type SampledNode = Pick<
  NodeHealth,
  | "id"
  | "role"
  | "retired"
  | "link"
  | "gpus"
  | "expectedGpus"
  | "jobs"
  | "runs"
  | "endedRuns"
  | "faults"
  | "gpuErrors"
  | "bootId"
>;

interface ClusterState {
  readonly nodes: readonly SampledNode[];
  readonly allocations: ClusterAllocations["nodes"];
  readonly drains: readonly Pick<Drain, "node" | "state">[];
  /** By the clock of the nodes' records, and as a Unix timestamp. */
  readonly now: number;
  readonly wall: number;
}

/** Classifies the GPUs of every node that counts as capacity. */
export function sampleNodes({ nodes, allocations, drains, now, wall }: ClusterState): NodeSample[] {
  const agents = new Map(
    nodes.filter(({ role, retired }) => role === "agent" && retired === null).map((node) => [node.id, node]),
  );
  const outages = new Map(
    drains.map(({ node, state }) => [node, state === undefined ? "drained" : "down"] as const),
  );
  const activities = new Map(
    Array.from(runningJobs(agents.values(), now), ([key, job]) => [key, activityOf(job, agents, now, wall)]),
  );
  return Array.from(agents.values(), (node) => {
    const scheduled = allocations.get(node.id);
    const outage = scheduled?.outage ?? outages.get(node.id) ?? null;
    return sampleNode(node, scheduled, outage, {
      now,
      activityOf: (job) => activities.get(jobKey(job, node.id)),
    });
  });
}

function activityOf(
  job: RunningJob,
  nodes: ReadonlyMap<string, SampledNode>,
  now: number,
  wall: number,
): JobActivity {
  const { motion, work, since, step, log } = job.judged;
  if (!isHung(job.judged)) {
    const isActive = work !== undefined || ["moving", "checkpoint", "evaluation"].includes(motion);
    return { isWorking: isActive, hang: undefined };
  }
  const cause = causingFault(job, since ?? now, (id) => nodes.get(id)?.faults ?? [], now);
  const node = cause && nodes.get(cause.node);
  const fault = cause && node ? { node: node.id, name: faultName(node, cause.fault) } : null;
  // A job that reports steps counts as progressing until its hang is detected. One that only logs them does not.
  return {
    isWorking: step !== null && log === undefined,
    hang: { since: Math.round((since ?? now) + wall - now), fault },
  };
}

function sampleNode(
  node: SampledNode,
  scheduled: NodeAllocations | undefined,
  outage: NodeAllocations["outage"],
  jobs: Pick<GpuContext, "activityOf" | "now">,
): NodeSample {
  const { id, gpus, expectedGpus, link } = node;
  const allocations = scheduled?.jobs ?? [];
  const hasScheduler = scheduled !== undefined;
  const isConnected = link === "alive" || link === "suspect";
  if (gpus === null || !isConnected) {
    const isDown = node.faults.some(isOutage);
    const state = outage ?? (isDown ? "down" : null);
    // Jobs can still be using a drained node whose agent is silent.
    const held = isDown || state === "down" ? "unavailable" : "unknown";
    const shares = allocations.map(({ job, gpus }): Share => ({ job, gpus, class: held }));
    const cause = state && causeOf(node, state, isConnected);
    return {
      id,
      gpus: null,
      expectedGpus,
      hasScheduler,
      shares,
      rest: state === null ? "unknown" : "unavailable",
      cause,
    };
  }
  const count = Math.max(gpus.length, expectedGpus ?? 0);
  const shares = gpuShares({
    ...jobs,
    node,
    gpus,
    missing: count - gpus.length,
    allocations,
    hasScheduler,
    isDrained: outage !== null,
  });
  const cause = shares.some((share) => share.class === "unavailable") ? causeOf(node, outage, true) : null;
  return {
    id,
    gpus: count,
    expectedGpus,
    hasScheduler,
    shares,
    rest: scheduled?.isComplete === false ? "unknown" : "free",
    cause,
  };
}
