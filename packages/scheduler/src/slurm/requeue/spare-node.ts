// core: pure
import type { QueuedJob } from "../../job-control.ts";

interface PartitionNode {
  /** As sinfo abbreviates it. A suffix such as `*` marks a node that is unreachable or powered down. */
  readonly state: string;
  readonly allocatedCpus: number;
  /** Its features and GRES types. */
  readonly offers: readonly string[];
}

/** What a job requests, and the nodes of its partition by name. */
export interface Placement {
  readonly cpus: number;
  readonly requested: readonly string[];
  readonly nodes: ReadonlyMap<string, PartitionNode>;
}

/**
 * The replacements for one of the job's nodes: other nodes, in any state, with those of its features and GRES types
 * that the job requests. Slurm itself accepts an exclusion that leaves no node.
 */
export function spareNodes(
  { requested, nodes }: Placement,
  job: QueuedJob,
  faulty: string,
): readonly string[] {
  const needed = requested.filter((name) => nodes.get(faulty)?.offers.includes(name));
  const taken = new Set([faulty, ...job.nodes, ...job.excludedNodes]);
  return [...nodes].flatMap(([name, { offers }]) =>
    !taken.has(name) && needed.every((each) => offers.includes(each)) ? name : [],
  );
}
