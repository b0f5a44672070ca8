import type { JobTracker } from "@ringrift/job-tracker/internal";
import type { RunningJob } from "@ringrift/jobs";
import type { OpenFault } from "@ringrift/protocol";
import type { NodeTable } from "@ringrift/protocol/internal";
import { createEvaluation, type Evaluation } from "./evaluation/evaluation.ts";
import { createNotificationSource, type NotificationSource } from "./notifications/notification-source.ts";
import type { Identity, OverviewOptions } from "./options.ts";
import { type ClusterReader, createClusterReader } from "./state/cluster-reader.ts";
import { ClusterStore } from "./state/cluster-store.ts";
import { queryWindowSeconds } from "./state/gate-queries.ts";
import type { CurrentGate } from "./state/latest-view.ts";
import { urgentPart, viewToSave } from "./state/saved-overview.ts";
import type { SavedOverview } from "./state/saved-overview-schema.ts";

/** A server's state of the cluster, or an agent's state of its host. Followers adopt the leader's evaluation. */
export interface ClusterState extends ClusterReader, Evaluation, NotificationSource {
  readonly identity: Identity;
  /** @internal For the API responses only. */
  readonly store: ClusterStore;
  /** @internal */
  readonly jobTracker: JobTracker;
  /** For the mesh's `syncNodes`. */
  readonly nodeTable: NodeTable;
  /** Adds cluster faults that a feature of this process detects. Each evaluation reads them. */
  addFaultSource(source: () => readonly OpenFault[]): void;
  /** The jobs that the last evaluation found hung. Empty unless this server is the leader. */
  hungJobs(): readonly RunningJob[];
  gate(): CurrentGate;
  /** The same for a trainer's query. */
  queryGate(): CurrentGate;
  /** Whether a trainer has queried the gate in the last 10 minutes. */
  wasGateQueried(): boolean;
  /** The state for the next run of this server. */
  toSave(): SavedOverview;
  /** Changes when {@link toSave} has something that must not be lost. */
  urgentPart(): string;
}

/**
 * Creates the cluster state of one process. Pass it every mesh event, and call `tick` once per second.
 *
 * A quorum counts only where one is needed and known. Retired nodes are listed, but not counted, scored or
 * measured. A server that was removed from the list is forgotten, and its alerts resolve.
 *
 * A server that is mismatched or unlisted declares no server down and records no cluster events while the
 * others may have a leader. Once it has joined, it waits 60 s for the agents.
 */
export function createClusterState(options: OverviewOptions): ClusterState {
  const { identity, nowSeconds } = options;
  const store = new ClusterStore(options);
  const { orchestrator, latestView, agents, jobs } = store;
  let gateQueriedAt = Number.NEGATIVE_INFINITY;

  return {
    identity,
    store,
    jobTracker: jobs,
    nodeTable: agents,
    ...createClusterReader(store),
    ...createEvaluation(store),
    ...createNotificationSource(store),
    addFaultSource: (source) => void store.faultSources.push(source),
    hungJobs: () => (store.events.role.isLeader ? jobs.hung : []),
    gate: () => store.gate(),
    queryGate: () => {
      gateQueriedAt = nowSeconds();
      return store.gate();
    },
    wasGateQueried: () => nowSeconds() - gateQueriedAt <= queryWindowSeconds,
    toSave: () => ({
      version: 1,
      nodes: orchestrator.knownNodes(),
      decided: latestView.last && viewToSave(latestView.last),
      nodeListRevision: agents.revision(),
      boots: orchestrator.boots.save(),
    }),
    urgentPart: () =>
      `${agents.revision().number} ${orchestrator.boots.revision} ${orchestrator.topology.revision} ${urgentPart(latestView.last)}`,
  };
}
