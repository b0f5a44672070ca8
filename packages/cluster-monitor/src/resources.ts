// core: pure
import type { ClusterHealthSummary, GpuStatus, NodeHealth, NodeState } from "@ringrift/protocol";
import { cachedByIdentity, nodeStates, type StatusNode } from "@ringrift/protocol/internal";

export const underutilized = { gpu: 0.2, cpu: 0.3 } as const;
export const overloaded = { cpu: 0.9, memory: 0.9 } as const;

/** True when the node may get work: healthy or degraded. */
export function isAvailable({ state }: Pick<NodeHealth, "state">): boolean {
  return state === "healthy" || state === "degraded";
}

/** An agent counts in the totals until it is retired or forgotten. */
export function countedAgents(nodes: readonly NodeHealth[]): NodeHealth[] {
  return nodes.filter(({ role, state }) => role === "agent" && state !== "retired");
}

/** @param drained Nodes that get no new work from Slurm or Kubernetes. */
export function isSchedulable(node: NodeHealth, drained: ReadonlySet<string>): boolean {
  // Whether a node that has just stopped answering still works is not known.
  return isAvailable(node) && node.link !== "suspect" && !drained.has(node.id);
}

/**
 * How many GPUs the node has or should have, and how many are healthy. Null while unknown, as where
 * nvidia-smi lists them without values.
 */
export function gpuCounts({ gpus, expectedGpus }: NodeHealth): StatusNode["gpus"] {
  if (gpus === null) return null;
  return { total: Math.max(gpus.length, expectedGpus ?? 0), healthy: healthyCount(gpus) };
}

/** Each evaluation counts them several times, and a node reports them twice per minute. */
const healthyCount = cachedByIdentity((gpus: readonly GpuStatus[]): number | null => {
  const isUnknown = gpus.length > 0 && gpus.every(({ state }) => state === "unknown");
  return isUnknown ? null : gpus.filter(({ state }) => state === "healthy").length;
});

/**
 * Sums up agents, since servers are no capacity. Retired nodes are listed, but not counted in
 * availability or capacity.
 */
export function summarize(nodes: readonly NodeHealth[]): ClusterHealthSummary {
  const agents = nodes.filter((node) => node.role === "agent");
  const byState = Object.fromEntries(nodeStates.map((state) => [state, 0])) as {
    [State in NodeState]: number;
  };
  const byProvider = new Map<string, number>();
  const gpus = { total: 0, available: 0, unknownNodes: 0 };
  const cpuCores = { total: 0, available: 0, unknownNodes: 0 };
  for (const node of agents) {
    byState[node.state] += 1;
    if (node.state === "retired") continue;
    if (node.provider !== null) byProvider.set(node.provider, (byProvider.get(node.provider) ?? 0) + 1);
    const counts = gpuCounts(node);
    gpus.total += counts?.total ?? node.expectedGpus ?? 0;
    if (counts === null) gpus.unknownNodes += 1;
    else if (isAvailable(node)) gpus.available += counts.healthy ?? 0;
    const cores = node.resources?.cpuCores ?? null;
    if (cores === null) cpuCores.unknownNodes += 1;
    else {
      cpuCores.total += cores;
      if (isAvailable(node)) cpuCores.available += cores;
    }
  }
  const counted = Math.max(agents.length - byState.retired, 1);
  const availabilityPercent = (100 * (byState.healthy + byState.degraded)) / counted;
  return {
    total: agents.length,
    byState,
    byProvider: Object.fromEntries(byProvider),
    gpus,
    cpuCores,
    availabilityPercent,
  };
}
