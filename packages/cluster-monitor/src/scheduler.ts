// core: pure

import { schedulerOfJobs } from "@ringrift/presentation/internal";
import type { NodeHealth, Scheduler } from "@ringrift/protocol";

/** Whose jobs the nodes run; null while there are none of a known scheduler. */
export function schedulerOf(nodes: Iterable<Pick<NodeHealth, "jobs" | "endedJobs">>): Scheduler | null {
  for (const { jobs, endedJobs } of nodes) {
    if (!jobs?.length && endedJobs.length === 0) continue;
    const scheduler = schedulerOfJobs([...(jobs ?? []), ...endedJobs]);
    if (scheduler !== null) return scheduler;
  }
  return null;
}
