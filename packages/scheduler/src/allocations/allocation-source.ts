// core: pure
import type { Allocation, NodeAllocations } from "@ringrift/protocol/internal";

export interface AllocatedNode {
  readonly jobs: readonly Allocation[];
  readonly outage: NodeAllocations["outage"];
  readonly isFailure?: true;
  /** Why GPUs may be held without being listed. Null if `jobs` is complete. */
  readonly gap: string | null;
  /** The Slurm names of the worker pods on a Kubernetes node. Only Slurm knows their jobs. */
  readonly slurmWorkers?: readonly string[];
}

export type SchedulerAllocations =
  | { readonly isConnected: true; readonly nodes: ReadonlyMap<string, AllocatedNode> }
  | { readonly isConnected: false; readonly problem: string | null };

/** Queries one scheduler. Nodes are keyed by the scheduler's names. @throws SchedulerError */
export type AllocationSource = () => Promise<SchedulerAllocations>;
