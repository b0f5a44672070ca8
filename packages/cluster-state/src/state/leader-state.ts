// core: pure

import { type AlertFacts, type ConditionFacts, stepAlerts, withConditions } from "@ringrift/alerts/internal";
import type { StoppedNodes } from "@ringrift/node-state/internal";
import { stepReturnedNodes, stepStoppedNodes } from "@ringrift/node-state/internal";
import { type NotificationFacts, stepNotifications } from "@ringrift/notify";
import type {
  Alert,
  Drain,
  EventOccurrence,
  LeaderView,
  NodeHealth,
  Notification,
  OpenFault,
  RecoveryMemory,
} from "@ringrift/protocol";
import { createFault } from "@ringrift/protocol";
import {
  asRepairDrain,
  blocksUndrain,
  type DrainedGpu,
  type FailureRecord,
  holdsHiddenFaults,
  needsInspection,
  noRecovery,
  type OwnerState,
  type Repair,
  withNodeName,
} from "@ringrift/protocol/internal";
import type { DatedView } from "./dated-view.ts";
import { memoize } from "./memoize.ts";
import { mergedRecovery } from "./merged-recovery.ts";

interface LeaderFacts
  extends Omit<AlertFacts, "handled">,
    Omit<NotificationFacts, "alerts">,
    Pick<ConditionFacts, "acknowledgedAt"> {
  readonly service: ConditionFacts["service"];
  readonly nodes: readonly NodeHealth[];
  /** Runs before the alerts are grouped into notifications. */
  readonly withContext?: (alerts: readonly Alert[], before: readonly Alert[]) => readonly Alert[];
}

/**
 * State that depends on the cluster's history: alerts, notifications and how long nodes have been
 * unavailable. The leader maintains it and replicates it in its view, so that any server can continue from
 * it, as the next leader or without one.
 */
export class LeaderState {
  alerts: readonly Alert[] = [];
  notifications: readonly Notification[] = [];
  /** The number of notifications dropped because of the limit. */
  droppedNotifications: number = 0;
  /** How long each failed node has been unavailable, in seconds. */
  stopped: StoppedNodes = new Map();
  /** Nodes that failed in the last 24 hours and have recovered, with the seconds since the failure. */
  returned: StoppedNodes = new Map();
  #at = 0;
  /** The drained nodes. */
  recovery: RecoveryMemory = noRecovery;
  owners: OwnerState | undefined;
  /** The nodes with a hidden fault whose automatic drain is still to come. */
  #awaitingDrain: ReadonlySet<string | null> = new Set();
  // Indexes, because each evaluation looks up every node.
  readonly #repairs = memoize((all?: readonly Repair[]) => new Map(all?.map((each) => [each.node, each])));
  readonly #drainedGpus = memoize((all?: readonly DrainedGpu[]) =>
    Map.groupBy(all ?? [], ({ node }) => node),
  );
  readonly #jobFaults = memoize(
    (all?: readonly FailureRecord[]) => new Map(all?.map(({ node, fault }) => [node, fault])),
  );
  readonly #inMaintenance = memoize((drains: readonly Drain[]) => {
    const own = drains.filter(({ state }) => state === undefined || state === "rebooting");
    return new Set(own.map(({ node }) => node));
  });
  readonly #hidden = memoize((alerts: readonly Alert[]) => {
    const hidden = alerts.filter((each) => each.isHidden && each.goneSeconds === null && blocksUndrain(each));
    return Map.groupBy(hidden, ({ node }) => node);
  });
  readonly #stoppedAgents = memoize((alerts: readonly Alert[]) => {
    const open = alerts.filter(({ kind, goneSeconds }) => kind === "agent_stopped" && goneSeconds === null);
    return new Set(open.map(({ node }) => node));
  });

  /** The alert outlasts the servers that saw the host close the connection. */
  isAgentStopped(node: string): boolean {
    return this.#stoppedAgents(this.alerts).has(node);
  }

  /** Whether a node is drained or has been ordered to reboot. Schedulers set the other states by themselves. */
  isInMaintenance(node: string): boolean {
    return this.#inMaintenance(this.recovery.drains).has(node);
  }

  drainedGpusOf(node: string): readonly DrainedGpu[] | undefined {
    return this.#drainedGpus(this.recovery.drainedGpus).get(node);
  }

  /** The fault of a node that keeps failing jobs, if it has one. */
  jobFaultsOf(node: string, wallSeconds: () => number): readonly OpenFault[] {
    const found = this.#jobFaults(this.recovery.failureRecords).get(node);
    if (found === undefined) return [];
    const fault = createFault("node_failing_jobs", "node", found.summary, { evidence: found.evidence });
    return [
      { ...withNodeName(fault, node), ageSeconds: Math.max(0, Math.round(wallSeconds() - found.since)) },
    ];
  }

  /** The alerts whose faults a reboot has hidden, and that drain the node or keep it drained. */
  heldAlertsOf(node: string): readonly Alert[] {
    const hidden = this.#hidden(this.alerts).get(node);
    if (hidden === undefined) return [];
    return this.#awaitingDrain.has(node) || this.isDrainedAutomatically(node) ? hidden : [];
  }

  /** Whether the alert's node can be drained, and has been neither drained nor undrained since the fault began. */
  isUndrainedSince({ node, since }: Alert): boolean {
    const { drains, past, undrained } = this.recovery;
    return (
      !drains.some((drain) => drain.node === node && drain.state === undefined) &&
      !past.some((each) => each.node === node && (each.backAt ?? -1) >= since) &&
      !undrained.some((each) => each.node === node && each.why === "unscheduled")
    );
  }

  isDrainedAutomatically(node: string): boolean {
    const { isKnown, drains, past } = this.recovery;
    if (isKnown || drains.length > 0)
      return drains.some(
        (drain) => drain.node === node && (holdsHiddenFaults(drain) || this.#awaitsInspection(drain)),
      );
    // A leader without scheduler access lists no drains.
    return past.some((each) => each.node === node && (each.drainedAt.at(-1) ?? 0) > (each.backAt ?? 0));
  }

  /** A hold continues when an operator takes over its drain, and so does the responsibility for a repair's reboot. */
  #awaitsInspection({ node, state }: Drain): boolean {
    const boot = this.repairOf(node)?.rebootFrom;
    const isReason = (alert: Alert): boolean =>
      alert.kind === "inspection_required" ||
      (boot !== undefined && alert.boot === boot && needsInspection(alert));
    return (
      state === undefined &&
      this.alerts.some((alert) => alert.node === node && alert.goneSeconds === null && isReason(alert))
    );
  }

  /** Whether an automatic repair ended this boot. The agent's approval survives a lost view update. */
  wasRebootOrdered({ id, maintenance }: Pick<NodeHealth, "id" | "maintenance">, boot: string): boolean {
    const repair = this.repairOf(id);
    const approval = maintenance?.reboot?.alert === repair?.alert ? maintenance?.reboot : undefined;
    if (repair === undefined || approval?.error !== undefined) return false;
    if (repair.rebootFrom !== undefined) return repair.rebootFrom === boot;
    const isRequested =
      repair.rebootAt !== undefined || (approval !== undefined && repair.state === "running");
    return (
      isRequested &&
      this.recovery.drains
        .map(asRepairDrain)
        .some(({ node, repairBoot }) => node === id && repairBoot === boot)
    );
  }

  repairOf(node: string): Repair | undefined {
    return this.#repairs(this.recovery.repairs).get(node);
  }

  /** Updates a notification, for example to record a delivery. */
  changeNotification(id: string, next: (notification: Notification) => Notification): void {
    this.notifications = this.notifications.map((item) => (item.id === id ? next(item) : item));
  }

  /** Adopts the state in the leader's view. A saved view can lack some fields. */
  adopt({ view, at }: DatedView): void {
    this.alerts = view.alerts;
    const holds = view.alerts.filter(
      (each) => each.kind === "inspection_required" && each.goneSeconds === null,
    );
    this.#awaitingDrain = new Set(holds.map(({ node }) => node));
    this.notifications = view.notifications;
    this.stopped = new Map(
      view.nodes.flatMap(({ id, stoppedSeconds }) => (stoppedSeconds === null ? [] : [[id, stoppedSeconds]])),
    );
    if (view.returned !== undefined) this.returned = new Map(view.returned);
    this.recovery = { ...(view.recovery ?? this.recovery), isCurrent: undefined };
    this.owners = view.owners ?? this.owners;
    this.#at = at;
  }

  /** Adds an earlier run's view. Its alerts replace their duplicates, because acknowledgements refer to their IDs. */
  merge(saved: LeaderView): void {
    const keyOf = ({ node, kind, subject }: Alert): string => JSON.stringify([node, kind, subject]);
    const firing = saved.alerts.filter(
      (alert) => alert.state === "firing" || (alert.goneSeconds === null && needsInspection(alert)),
    );
    const keys = new Set(firing.map(keyOf));
    this.alerts = [...firing, ...this.alerts.filter((alert) => !keys.has(keyOf(alert)))];
    const ids = new Set(saved.notifications.map(({ id }) => id));
    this.notifications = [...saved.notifications, ...this.notifications.filter(({ id }) => !ids.has(id))];
    this.owners = saved.owners ?? this.owners;
    this.recovery = mergedRecovery(saved.recovery ?? noRecovery, this.recovery);
  }

  /** Advances the state to `now`. @returns the events to record */
  step(facts: LeaderFacts, now: number): readonly EventOccurrence[] {
    const elapsed = this.#at === 0 ? 0 : Math.max(0, now - this.#at);
    const { alerts: current, events, losses } = stepAlerts(this.alerts, facts, elapsed);
    const decided = facts.withContext?.(current, this.alerts) ?? current;
    const alerts = withConditions(decided, this.alerts, { ...facts, losses }, elapsed);
    // Manually drained nodes may be healthy.
    const drained = new Set(this.recovery.drains.flatMap(({ node, alert }) => (alert === null ? [] : node)));
    const stops = stepStoppedNodes(this.stopped, facts.nodes, facts.isSettled, elapsed, drained);
    const stepped = stepNotifications(this.notifications, { ...facts, alerts }, elapsed);
    this.alerts = stepped.alerts;
    const hidden = [...this.#hidden(this.alerts).values()].flat();
    this.#awaitingDrain = new Set(
      hidden.filter((alert) => facts.reboots?.awaitsDrain?.(alert)).map(({ node }) => node),
    );
    this.notifications = stepped.notifications;
    this.droppedNotifications += stepped.dropped;
    this.stopped = stops.stopped;
    this.returned = stepReturnedNodes(this.returned, stops, elapsed);
    this.#at = now;
    return [...events, ...stops.events];
  }
}
