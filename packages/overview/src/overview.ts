import { createResponses, type Overview } from "@ringrift/api/internal";
import { createClusterState, type OverviewOptions } from "@ringrift/cluster-state/internal";

/** Creates the overview of one process. Pass it every mesh event, and call `tick` once per second. */
export function createOverview(options: OverviewOptions): Overview {
  const cluster = createClusterState(options);
  return { ...cluster, ...createResponses(cluster) };
}
