import type { JobTracker } from "@ringrift/job-tracker/internal";
import type { RunningJob } from "@ringrift/jobs";
import type { NodeTable } from "@ringrift/protocol/internal";
import { createResponses, type Responses } from "./api/responses.ts";
import { createEvaluation, type Evaluation } from "./leader/evaluation.ts";
import { createNotificationSource, type NotificationSource } from "./leader/notification-source.ts";
import type { Identity, OverviewOptions } from "./options.ts";
import { type ClusterReader, createClusterReader } from "./state/cluster-reader.ts";
import { ClusterStore } from "./state/cluster-store.ts";
import { queryWindowSeconds } from "./state/gate-queries.ts";
import type { CurrentGate } from "./state/latest-view.ts";
import { savedOverview, urgentPart } from "./state/saved-overview.ts";
import type { SavedOverview } from "./state/saved-overview-schema.ts";

/** A server's view of the cluster, or an agent's view of its host. Followers serve the leader's evaluation. */
export interface Overview extends ClusterReader, Evaluation, NotificationSource, Responses {
  readonly identity: Identity;
  /** @internal */
  readonly jobTracker: JobTracker;
  /** For the mesh's `syncNodes`. */
  readonly nodeTable: NodeTable;
  /** The jobs that the last evaluation found hung. Empty unless this server is the leader. */
  hungJobs(): readonly RunningJob[];
  gate(): CurrentGate;
  /** The same for a trainer's query. */
  askGate(): CurrentGate;
  /** Whether a trainer has queried the gate in the last 10 minutes. */
  wasGateAsked(): boolean;
  /** The state for the next run of this server. */
  toSave(): SavedOverview;
  /** Changes when {@link toSave} has something that must not be lost. */
  urgentPart(): string;
}

/**
 * Creates the overview of one process. Pass it every mesh event, and call `tick` once per second.
 *
 * A quorum counts only where one is needed and known. Retired nodes are listed, but not counted, scored or
 * measured. A server that was removed from the list is forgotten, and its alerts resolve.
 *
 * A server that is mismatched or unlisted declares no server down and records no cluster events while the
 * others may have a leader. Once it has joined, it waits 60 s for the agents.
 */
export function createOverview(options: OverviewOptions): Overview {
  const { identity, nowSeconds } = options;
  const store = new ClusterStore(options);
  const { orchestrator, latestView, agents, jobs } = store;
  const reader = createClusterReader(options, store);
  let gateQueriedAt = Number.NEGATIVE_INFINITY;

  return {
    identity,
    jobTracker: jobs,
    nodeTable: agents,
    ...reader,
    ...createEvaluation(options, store),
    ...createNotificationSource(store),
    ...createResponses(options, store, reader),
    hungJobs: () => (store.events.role.isLeader ? jobs.hung : []),
    gate: () => store.gate(),
    askGate: () => {
      gateQueriedAt = nowSeconds();
      return store.gate();
    },
    wasGateAsked: () => nowSeconds() - gateQueriedAt <= queryWindowSeconds,
    toSave: () => ({
      ...savedOverview(orchestrator.knownNodes(), latestView.last),
      nodeListRevision: agents.revision(),
      boots: orchestrator.boots.save(),
    }),
    urgentPart: () =>
      `${agents.revision().number} ${orchestrator.boots.revision} ${orchestrator.topology.revision} ${urgentPart(latestView.last)}`,
  };
}
