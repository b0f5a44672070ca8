// core: pure
import type { SchedulerEnd, Verdict } from "@ringrift/protocol/internal";

interface EvictionCause {
  readonly verdict: Verdict;
  readonly summary: string;
  readonly action: string | null;
}

export const evictionCauses: Readonly<Record<NonNullable<SchedulerEnd["eviction"]>, EvictionCause>> = {
  storage_limit: {
    verdict: "job",
    summary: "The pod exceeded its ephemeral storage limit",
    action: "Raise the pod's ephemeral-storage limit or emptyDir sizeLimit, or write to a persistent volume.",
  },
  memory_request: {
    verdict: "job",
    summary: "The pod exceeded its memory request while the node was low on memory",
    action: "Raise the pod's memory request to its peak usage.",
  },
  node_pressure: {
    verdict: "node",
    summary: "The node was low on disk space, memory or process IDs",
    action: null,
  },
  node_taint: {
    verdict: "node",
    summary: "The node was not ready, or had another NoExecute taint",
    action: null,
  },
  node_shutdown: { verdict: "node", summary: "The node was shut down or removed", action: null },
  api: {
    verdict: "scheduler",
    summary: "The pod was evicted through the API, as by a drain or an autoscaler",
    action: "Resume from the last checkpoint. A PodDisruptionBudget prevents such evictions.",
  },
  other: {
    verdict: "scheduler",
    summary: "Kubernetes evicted the pod",
    action: "Resume from the last checkpoint. Run `kubectl get events` in its namespace to see the reason.",
  },
};
