import type { EventLog } from "@ringrift/history";
import type { RunningJob } from "@ringrift/jobs";
import type { HealthCheckOrchestrator, OperatorDecisions } from "@ringrift/orchestrator";
import type { LeaderView } from "@ringrift/protocol";
import type { NodeTable } from "@ringrift/protocol/internal";
import { type Answers, createAnswers } from "./answers/answers.ts";
import type { RestartDecisions } from "./job-history/restart-decisions.ts";
import { ClusterEvents } from "./leader/cluster-events.ts";
import { createLeaderStep, type LeaderStep } from "./leader/leader-step.ts";
import { LostJobs } from "./leader/lost-jobs.ts";
import { createNotificationSource, type NotificationSource } from "./leader/notification-source.ts";
import { GateQuestions } from "./memory/gate-questions.ts";
import { KnownCluster } from "./memory/known-cluster.ts";
import type { CurrentGate } from "./memory/last-decision.ts";
import { Leadership } from "./memory/leadership.ts";
import { savedOverview, urgentPart } from "./memory/saved-overview.ts";
import type { SavedOverview } from "./memory/saved-overview-schema.ts";
import type { Identity, OverviewOptions } from "./options.ts";

/**
 * All that one program knows, ready to answer: nodes, events, score, pipeline state. A server's
 * overview is of the cluster, an agent's of its own host. The leader decides, and the other servers
 * answer from its decision.
 */
export interface Overview extends LeaderStep, NotificationSource, Answers {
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
  const leadership = new Leadership(options.mesh());
  const events = new ClusterEvents({ log: eventLog, identity, wallSeconds, leadership, isWaking });
  const known: KnownCluster = new KnownCluster(options, leadership, (event) => {
    events.add(event);
    lostJobs.onEvent(event);
  });
  const lostJobs = new LostJobs(known, eventLog, (event) => events.add(event));
  const { orchestrator, decision, operators, agents } = known;
  const questions = new GateQuestions();
  return {
    identity,
    orchestrator,
    events: eventLog,
    restartDecisions: known.restartDecisions,
    nodeTable: agents,
    wallSeconds,
    ...createLeaderStep(options, known, events, lostJobs),
    ...createNotificationSource(known),
    ...createAnswers(options, known),
    isSettled: () => known.isSettled(),
    hungJobs: () => (leadership.isLeader ? known.hungJobs : []),
    gate: () => known.gate(),
    askGate: () => {
      questions.note(nowSeconds());
      return known.gate();
    },
    wasGateAsked: () => questions.wasAsked(nowSeconds()),
    operatorDecisions: () => operators.decisions,
    areDecisionsCurrent: () => operators.areCurrent,
    unconfirmedDecisions: () => operators.unconfirmed,
    agreedValue: () => operators.text,
    decided: () => decision.fresh(nowSeconds()),
    toSave: () => ({
      ...savedOverview(orchestrator.knownNodes(), decision.last),
      nodeListRevision: agents.revision(),
      boots: orchestrator.boots.save(),
    }),
    urgentPart: () =>
      `${agents.revision().number} ${orchestrator.boots.revision} ${orchestrator.topology.revision} ${urgentPart(decision.last)}`,
  };
}
