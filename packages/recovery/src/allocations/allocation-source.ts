// core: pure
import type { Allocation, NodeAllocations } from "@ringrift/protocol/internal";

export interface SchedulerNode {
  readonly jobs: readonly Allocation[];
  readonly outage: NodeAllocations["outage"];
  /** Why GPUs may be held without being listed. Null if `jobs` is complete. */
  readonly gap: string | null;
}

export type SchedulerAllocations =
  | { readonly isConnected: true; readonly nodes: ReadonlyMap<string, SchedulerNode> }
  | { readonly isConnected: false; readonly problem: string | null };

/** Queries one scheduler. Nodes are keyed by the scheduler's names. @throws SchedulerError */
export type AllocationSource = () => Promise<SchedulerAllocations>;

/** For all requests of one query together. */
export const queryTimeoutMs = 20_000;
