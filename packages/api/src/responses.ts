import type { ClusterState } from "@ringrift/cluster-state/internal";
import { createJobResponses, type JobResponses } from "./jobs/job-responses.ts";
import { createLiveResponses, type LiveResponses } from "./live/live-responses.ts";
import { createNodeResponses, type NodeResponses } from "./nodes/node-responses.ts";
import { createStatusResponses, type StatusResponses } from "./status/status-responses.ts";

/** What the API, the dashboard and Prometheus read. Each response is composed from the nodes that it returns. */
export interface Responses extends StatusResponses, NodeResponses, JobResponses, LiveResponses {}

/** A process's cluster state, and the responses that are composed from it. */
export interface Overview extends ClusterState, Responses {}

export function createResponses(cluster: ClusterState): Responses {
  return {
    ...createStatusResponses(cluster),
    ...createNodeResponses(cluster.store),
    ...createJobResponses(cluster.store),
    ...createLiveResponses(cluster),
  };
}
