// core: pure
import { jobKey, type RunningJob, runningJobs } from "@ringrift/jobs";
import { causingFault, isHung } from "@ringrift/jobs/internal";
import type { Drain, NodeHealth } from "@ringrift/protocol";
import type { ClusterAllocations, NodeAllocations, Repair } from "@ringrift/protocol/internal";
import { profileOf } from "../ledger/node-profile.ts";
import { causeOf, faultName, isOutage, type NodeContext } from "./causes.ts";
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
  | "status"
  | "labels"
  | "pendingChecks"
>;

interface ClusterState {
  readonly nodes: readonly SampledNode[];
  readonly allocations: ClusterAllocations["nodes"];
  readonly drains: readonly Pick<Drain, "node" | "state">[];
  readonly repairs?: readonly Repair[] | undefined;
  /** By the clock of the nodes' records, and as a Unix timestamp. */
  readonly now: number;
  readonly wall: number;
}

/** Classifies the GPUs of every node that counts as capacity. */
export function sampleNodes({ nodes, allocations, drains, repairs, now, wall }: ClusterState): NodeSample[] {
  const agents = new Map(
    nodes.filter(({ role, retired }) => role === "agent" && retired === null).map((node) => [node.id, node]),
  );
  const outages = new Map(
    drains.map(({ node, state }) => [node, state === undefined ? "drained" : "down"] as const),
  );
  const activities = new Map(
    Array.from(runningJobs(agents.values(), now), ([key, job]) => [key, activityOf(job, agents, now, wall)]),
  );
  const outcomes = new Map(repairs?.map((repair) => [repair.node, repairOutcome(repair)]));
  return Array.from(agents.values(), (node) => {
    const scheduled = allocations.get(node.id);
    const outage = scheduled?.outage ?? outages.get(node.id) ?? null;
    const isDrained = outage === "drained" || outages.get(node.id) === "drained";
    return {
      ...sampleNode(
        node,
        scheduled,
        { outage, isDrained },
        {
          now,
          activityOf: (job) => activities.get(jobKey(job, node.id)),
        },
      ),
      isUnsettled: node.status === "unhealthy" || node.pendingChecks.length > 0,
      ...outcomes.get(node.id),
      profile: profileOf(node),
    };
  });
}

function repairOutcome({ manual, state, steps }: Repair): Pick<NodeSample, "repairedAt" | "hasFailedRepair"> {
  const validation = steps.find((step) => step.step === "validate" && step.state === "done");
  const isAutomatic = manual === undefined && state !== "canceled";
  return { repairedAt: isAutomatic ? validation?.at : undefined, hasFailedRepair: state === "failed" };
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
  { outage, isDrained }: Pick<NodeContext, "outage" | "isDrained">,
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
    return {
      id,
      gpus: null,
      expectedGpus,
      hasScheduler,
      shares,
      rest: state === null ? "unknown" : "unavailable",
      ...causeOf(node, {
        ...scheduled,
        outage: state,
        isDrained,
        isReporting: isConnected && state !== null,
        hasUnavailableGpus: false,
      }),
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
  const hasUnavailableGpus = shares.some((share) => share.class === "unavailable");
  const isOnlyDrained = count === gpus.length && gpus.every(({ state }) => state !== "unhealthy");
  return {
    id,
    gpus: count,
    expectedGpus,
    hasScheduler,
    shares,
    rest: scheduled?.isComplete === false ? "unknown" : "free",
    ...causeOf(node, {
      ...scheduled,
      outage,
      isDrained,
      isReporting: true,
      hasUnavailableGpus,
      isOnlyDrained,
    }),
  };
}
