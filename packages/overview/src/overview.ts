import type { EventLog } from "@ringrift/history";
import type { RunningJob } from "@ringrift/jobs";
import type { HealthCheckOrchestrator, OperatorDecisions } from "@ringrift/orchestrator";
import type { LeaderView } from "@ringrift/protocol";
import type { NodeTable } from "@ringrift/protocol/internal";
import { createResponses, type Responses } from "./api/responses.ts";
import type { RestartDecisions } from "./job-history/restart-decisions.ts";
import { ClusterEvents } from "./leader/cluster-events.ts";
import { createEvaluation, type Evaluation } from "./leader/evaluation.ts";
import { LostJobs } from "./leader/lost-jobs.ts";
import { createNotificationSource, type NotificationSource } from "./leader/notification-source.ts";
import type { Identity, OverviewOptions } from "./options.ts";
import { ClusterStore } from "./state/cluster-store.ts";
import { GateQueries } from "./state/gate-queries.ts";
import type { CurrentGate } from "./state/latest-view.ts";
import { MeshRole } from "./state/mesh-role.ts";
import { savedOverview, urgentPart } from "./state/saved-overview.ts";
import type { SavedOverview } from "./state/saved-overview-schema.ts";

/**
 * All that one program knows, ready to answer: nodes, events, score, pipeline state. A server's
 * overview is of the cluster, an agent's of its own host. The leader decides, and the other servers
 * answer from its decision.
 */
export interface Overview extends Evaluation, NotificationSource, Responses {
  readonly identity: Identity;
  readonly orchestrator: HealthCheckOrchestrator;
  readonly events: EventLog;
  /** @internal */
  readonly restartDecisions: RestartDecisions;
  /** For the mesh's `syncNodes`. */
  readonly nodeTable: NodeTable;
  /** The host's clock as it is now, in seconds since 1970. */
  wallSeconds(): number;
  /** Whether all agents have had the time to connect since this server started. */
  isSettled(): boolean;
  /** The jobs that the last decision found hung. Empty unless this server is the leader. */
  hungJobs(): readonly RunningJob[];
  gate(): CurrentGate;
  /** The same for a trainer that asks. */
  askGate(): CurrentGate;
  /** Whether a trainer asked this program in the last 10 minutes, for its report. */
  wasGateAsked(): boolean;
  /** What operators decided, as far as this program can read it. */
  operatorDecisions(): OperatorDecisions;
  /** @internal False while a newer decision may exist that this server has not confirmed or cannot read. */
  areDecisionsCurrent(): boolean;
  /** @internal Newer decisions that this server has stored, but that it does not know to be on a majority. */
  unconfirmedDecisions(): OperatorDecisions | null;
  /** The same as the text that the servers agree on. */
  agreedValue(): string;
  /** The leader's last decision; null where none has come for 5 s. */
  decided(): LeaderView | null;
  /** What the next run of this server should know. */
  toSave(): SavedOverview;
  /** Changes when {@link toSave} has something that must not be lost. */
  urgentPart(): string;
}

/**
 * Makes the overview of one program. Give it each event of the mesh, and call `tick` once a second.
 *
 * A quorum counts only where one is needed and known. Retired nodes are listed, but not counted, scored or
 * measured. A server that was removed from the list is forgotten, and its alerts end.
 *
 * A server that differs from the others, or is not in their list, calls no server down and records no
 * events of the cluster while they may have a leader. Once it takes part, it waits 60 s for the agents.
 */
export function createOverview(options: OverviewOptions): Overview {
  const { identity, eventLog, nowSeconds } = options;
  const { wallSeconds = nowSeconds, isWaking = () => false } = options;
  const role = new MeshRole(options.mesh());
  const events = new ClusterEvents({ log: eventLog, identity, wallSeconds, role, isWaking });
  const store: ClusterStore = new ClusterStore(options, role, (event) => {
    events.add(event);
    lostJobs.onEvent(event);
  });
  const lostJobs = new LostJobs(store, eventLog, (event) => events.add(event));
  const { orchestrator, latestView, operators, agents } = store;
  const gateQueries = new GateQueries();
  return {
    identity,
    orchestrator,
    events: eventLog,
    restartDecisions: store.restartDecisions,
    nodeTable: agents,
    wallSeconds,
    ...createEvaluation(options, store, events, lostJobs),
    ...createNotificationSource(store),
    ...createResponses(options, store),
    isSettled: () => store.isSettled(),
    hungJobs: () => (role.isLeader ? store.hungJobs : []),
    gate: () => store.gate(),
    askGate: () => {
      gateQueries.note(nowSeconds());
      return store.gate();
    },
    wasGateAsked: () => gateQueries.wasAsked(nowSeconds()),
    operatorDecisions: () => operators.decisions,
    areDecisionsCurrent: () => operators.areCurrent,
    unconfirmedDecisions: () => operators.unconfirmed,
    agreedValue: () => operators.text,
    decided: () => latestView.fresh(nowSeconds()),
    toSave: () => ({
      ...savedOverview(orchestrator.knownNodes(), latestView.last),
      nodeListRevision: agents.revision(),
      boots: orchestrator.boots.save(),
    }),
    urgentPart: () =>
      `${agents.revision().number} ${orchestrator.boots.revision} ${orchestrator.topology.revision} ${urgentPart(latestView.last)}`,
  };
}
