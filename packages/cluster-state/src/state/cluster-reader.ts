import type { OperatorDecisions } from "@ringrift/decisions/internal";
import { withoutExpiredPause } from "@ringrift/decisions/internal";
import type { EventLog } from "@ringrift/history";
import type { HealthCheckOrchestrator } from "@ringrift/node-state/internal";
import type { AlertRow, LeaderView, NodeHealth, RecoveryMemory } from "@ringrift/protocol";
import type { Automation, OwnerState } from "@ringrift/protocol/internal";
import { composeAutomation } from "./automation.ts";
import type { ClusterStore } from "./cluster-store.ts";

/** The cluster state, for the server's features. */
export interface ClusterReader {
  readonly orchestrator: HealthCheckOrchestrator;
  readonly events: EventLog;
  /** The host's current clock, as a Unix timestamp. */
  wallSeconds(): number;
  /** Whether all agents have had time to connect since this server started. */
  isSettled(): boolean;
  /** Every agent that is not retired, in any order. */
  fleet(): readonly NodeHealth[];
  /** With their acknowledgements and silences. Null while a server that has just started awaits the current ones. */
  alerts(): readonly AlertRow[] | null;
  /** The drains and repairs. */
  recovery(): RecoveryMemory;
  /** @internal The enabled automatic actions, and what prevents them. */
  automation(): Automation;
  /** @internal */
  ownerState(): OwnerState | undefined;
  /** The leader's last view. Null if none has arrived for 5 s. */
  leaderView(): LeaderView | null;
  /** The newest replicated decisions that this process can read, without a pause that has expired. */
  operatorDecisions(): OperatorDecisions;
  /** The same in their serialized form, which has an expired pause until the leader removes it. */
  serializedDecisions(): string;
  /** @internal False while a newer decision may exist that this server has not confirmed or cannot read. */
  areDecisionsCurrent(): boolean;
  /** @internal Newer decisions that this server has stored, but that it does not know to be on a majority. */
  unconfirmedDecisions(): OperatorDecisions | null;
}

export function createClusterReader(store: ClusterStore): ClusterReader {
  const { eventLog, saved } = store.options;
  const { orchestrator, latestView, leaderState, operators, wallSeconds } = store;
  const operatorDecisions = (): OperatorDecisions => withoutExpiredPause(operators.decisions, wallSeconds());
  /** Alerts that an earlier run saved may be outdated, unless this server leads and continues from them. */
  function awaitsAlerts(): boolean {
    const { last } = latestView;
    return (
      store.isStarting() && (last === null || (last.at === saved?.decided?.at && !store.events.role.isLeader))
    );
  }
  return {
    orchestrator,
    events: eventLog,
    wallSeconds,
    isSettled: () => store.isSettled(),
    fleet: () => store.fleet(),
    alerts: () => (awaitsAlerts() ? null : store.listedAlerts()),
    recovery: () => leaderState.recovery,
    automation: () =>
      composeAutomation(store, operatorDecisions().pause ?? null, awaitsAlerts() ? [] : leaderState.alerts),
    ownerState: () => leaderState.owners,
    leaderView: () => latestView.fresh(store.nowSeconds()),
    operatorDecisions,
    serializedDecisions: () => operators.text,
    areDecisionsCurrent: () => operators.areCurrent,
    unconfirmedDecisions: () => operators.unconfirmed,
  };
}
