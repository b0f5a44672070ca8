import type { JobOwner } from "./node-job.ts";

/** The GPUs that one job holds on one node. A scheduler's GPU indexes need not match nvidia-smi's, so they are only counted. */
export interface Allocation {
  /** With the kind and ID that agents report for the job's processes. */
  readonly job: JobOwner;
  /** Whole GPUs. A MIG instance or another share of a GPU is a fraction. */
  readonly gpus: number;
  /** Other IDs under which an agent can report the job, such as the UIDs of its pods. */
  readonly aliases?: readonly string[];
}

export interface NodeAllocations {
  readonly jobs: readonly Allocation[];
  /** False if GPUs can be held without being listed, for example after a failed query. */
  readonly isComplete: boolean;
  /** `drained` includes cordoned. Null if the node is schedulable, or its state is unknown. */
  readonly outage: "drained" | "down" | null;
  /** The scheduler itself caused the outage, after a failure such as a prolog error. */
  readonly isFailure?: true;
}

export interface ClusterAllocations {
  /** By node ID. Omits nodes that no connected scheduler manages. */
  readonly nodes: ReadonlyMap<string, NodeAllocations>;
  /** Why allocations are incomplete or a scheduler is not connected, with the next step. */
  readonly problem: string | null;
}
