// core: pure
import {
  type Alert,
  type EventOccurrence,
  isSameFault,
  joinGpuFaults,
  type OpenFault,
} from "@ringrift/protocol";
import { gpusOf, notBackFault } from "../node-health.ts";
import type { RuleFaults } from "../rules/rule-faults.ts";
import { alertEvent } from "./alert-events.ts";
import { createAlertId } from "./alert-id.ts";
import { limitAlerts } from "./alert-limit.ts";
import { ageAlert, openAlert } from "./alert-step.ts";
import { findGroupShutdowns, withNotBack } from "./group-shutdowns.ts";
import { findGroupOutages, type GroupOutage, isDown } from "./stopped-together.ts";
import {
  type AlertNode,
  isOfWholeNode,
  type Visibility,
  visibilityOfCluster,
  visibilityOfMissing,
  visibilityOfNode,
  visibilityOfRemoved,
} from "./visibility.ts";

/** What the leader knows at one step. */
export interface AlertFacts {
  /** Every node that is known, retired ones too. */
  readonly nodes: readonly AlertNode[];
  /** Faults of the cluster and not of one node. */
  readonly clusterFaults: readonly OpenFault[];
  /** False while agents may still be connecting: a node that is not listed may come yet. */
  readonly isSettled: boolean;
  /** Why a node that is not listed was forgotten; null if that is not known. */
  readonly removalReason?: (node: string) => string | null;
  /** Whether a node may have faults that its partial reports do not repeat. */
  readonly awaitsFullReport?: (node: string) => boolean;
  /** Whether a node is drained or has been ordered to reboot, so that its shutdown is expected. */
  readonly isInMaintenance?: (node: string) => boolean;
  /** The names of all servers of the list; null or absent while one is not known. */
  readonly servers?: ReadonlySet<string> | null;
  /**
   * Milliseconds since 1970 by the host's clock, for the dates and ids of new alerts. Ages do not
   * depend on it.
   */
  readonly wallMs: number;
  /**
   * Ids of the alerts that an operator acknowledged or silenced. Called only when an alert gets
   * more GPUs or nodes.
   */
  readonly handled?: (alerts: readonly Alert[]) => ReadonlySet<string>;
  /** What the rules of a user change; absent where there are none. */
  readonly rules?: Pick<RuleFaults, "changed" | "isKnown">;
}

export interface AlertStep {
  readonly alerts: readonly Alert[];
  /** ALERT_FIRING and ALERT_RESOLVED, for alerts that no other explains. */
  readonly events: readonly EventOccurrence[];
  /** Alerts that were left out because there are too many. */
  readonly dropped: number;
}

/**
 * The alerts that follow from the earlier ones and the present faults. It has no clock, so the next
 * leader can go on.
 *
 * @param elapsedSeconds Since `before` was made.
 */
export function stepAlerts(before: readonly Alert[], facts: AlertFacts, elapsedSeconds: number): AlertStep {
  const step = new Step(before, facts, elapsedSeconds);
  const { rules } = facts;
  const changed = (fault: OpenFault): OpenFault => rules?.changed(fault) ?? fault;
  const outages = findGroups(before, facts, changed);
  const ofCluster = [...facts.clusterFaults, ...outages.map(({ fault }) => fault)];
  step.take(null, ofCluster, visibilityOfCluster(facts.isSettled), null);
  const groupAlertOf = groupAlertIds(outages, step.alerts);
  // Servers wait whether many silent agents come back. Until then a node that is down gets no alert
  // of its own.
  const undecided = step.alerts.find(
    ({ kind, goneSeconds }) => kind === "many_nodes_silent" && goneSeconds === null,
  );
  for (const node of facts.nodes) {
    const { id, state } = node;
    if (node.faults.length === 0 && !step.isOpen(id)) continue;
    const listed = groupAlertOf.has(id) || step.isNotBack(id) ? withNotBack(node, changed) : node.faults;
    const faults = state === "retired" ? [] : joinGpuFaults(listed, gpusOf(node));
    const groupAlertId =
      groupAlertOf.get(id) ?? (node.link === "left" || step.hasFiredForOutage(id) ? null : undecided?.id);
    const visibility = visibilityOfNode(node, rules, facts.awaitsFullReport?.(id));
    step.take(id, faults, visibility, groupAlertId ?? null);
  }
  for (const node of step.notTaken())
    step.take(node, [], visibilityOfUnlisted(node, facts, step), groupAlertOf.get(node) ?? null);
  return limitAlerts(step.alerts, step.events);
}

function findGroups(
  before: readonly Alert[],
  { nodes, isSettled, handled, isInMaintenance = () => false }: AlertFacts,
  changed: (fault: OpenFault) => OpenFault,
): readonly GroupOutage[] {
  const isHandled = ({ id }: Alert): boolean => handled?.(before).has(id) ?? false;
  // A rule that turns off node_not_back turns off all alerts for clean shutdowns.
  const isOff = changed(notBackFault("", 0)).severity === "info";
  const shutdowns = isOff ? [] : findGroupShutdowns(before, { nodes, isSettled, isInMaintenance, isHandled });
  const groups = [...findGroupOutages(before, nodes, isSettled), ...shutdowns];
  return groups.map((group) => ({ ...group, fault: changed(group.fault) }));
}

function groupAlertIds(
  groups: readonly GroupOutage[],
  alerts: readonly Alert[],
): ReadonlyMap<string, string> {
  const byNode = new Map<string, string>();
  for (const { fault, nodes } of groups) {
    const id = alerts.find((alert) => isSameFault(alert, fault))?.id;
    if (id !== undefined) for (const node of nodes) byNode.set(node, id);
  }
  return byNode;
}

function visibilityOfUnlisted(node: string, facts: AlertFacts, step: Step): Visibility {
  const reason = facts.removalReason?.(node) ?? null;
  if (reason !== null) return visibilityOfRemoved(reason);
  return visibilityOfMissing(facts.isSettled, facts.servers?.has(node) === false && step.isOfServer(node));
}

/** One step, node by node. */
class Step {
  readonly alerts: Alert[] = [];
  readonly events: EventOccurrence[] = [];
  readonly #before: Map<string | null, Alert[]>;
  readonly #wallMs: number;
  readonly #elapsedSeconds: number;
  readonly #ids: Set<string>;
  readonly #isHandled: (alert: Alert) => boolean;

  constructor(before: readonly Alert[], { wallMs, handled }: AlertFacts, elapsedSeconds: number) {
    this.#before = Map.groupBy(before, ({ node }) => node);
    this.#isHandled = ({ id }) => handled?.(before).has(id) ?? false;
    this.#ids = new Set(before.map(({ id }) => id));
    this.#wallMs = wallMs;
    // A clock that was set back makes no alert younger.
    this.#elapsedSeconds = Math.max(0, elapsedSeconds);
  }

  isOpen(node: string): boolean {
    return this.#before.has(node);
  }

  /** True for a node that was down before: it is not one of those that stop answering now. */
  hasFiredForOutage(node: string): boolean {
    return this.#before.get(node)?.some(({ kind, told }) => told && isDown(kind)) ?? false;
  }

  isNotBack(node: string): boolean {
    return (this.#before.get(node) ?? []).some(
      ({ kind, state, goneSeconds }) =>
        kind === "node_not_back" && state === "firing" && goneSeconds === null,
    );
  }

  /** True for a node with an alert that only servers have. */
  isOfServer(node: string): boolean {
    return this.#before.get(node)?.some(({ kind }) => kind.startsWith("server_")) ?? false;
  }

  /** Nodes with alerts that have not been taken. */
  notTaken(): readonly string[] {
    return [...this.#before.keys()].filter((node) => node !== null);
  }

  /**
   * @param node Null for the cluster.
   * @param groupAlertId Id of the alert of all nodes that stopped together with this one.
   */
  take(
    node: string | null,
    listed: readonly OpenFault[],
    visibility: Visibility,
    groupAlertId: string | null,
  ): void {
    const before = this.#before.get(node) ?? [];
    this.#before.delete(node);
    const faults = alertable(listed);
    const stepped = before.flatMap((alert) => this.#goOn(alert, faults, visibility) ?? []);
    const alertOf = new Map<OpenFault, Alert>();
    for (const fault of faults) {
      const known = stepped.findLast((each) => each.fault === fault && !each.isPart);
      const own = known ?? { alert: this.#open(node, fault, 0), fault, isPart: false };
      if (known === undefined) stepped.push(own);
      alertOf.set(fault, own.alert);
    }
    const ofNode = stepped.find(
      ({ alert, fault }) => fault !== undefined && isOfWholeNode(alert.kind),
    )?.alert;
    for (const { alert, fault } of stepped) {
      const ofFault = fault === undefined ? undefined : alertOf.get(fault);
      const cause = ofNode !== undefined && mayInhibit(ofNode, alert) ? ofNode : ofFault;
      const explainedBy = explanationOf(alert, cause, groupAlertId);
      const explained = explainedBy === alert.explainedBy ? alert : { ...alert, explainedBy };
      this.#keep(explained, fault !== undefined, visibility.removed);
    }
  }

  #goOn(alert: Alert, faults: readonly OpenFault[], visibility: Visibility): SteppedAlert | null {
    const fault = faults.find((other) => isSameFault(alert, other));
    // People have read that it is resolved, and may have acknowledged it. So its return is another
    // alert.
    if (fault !== undefined && alert.state === "resolved")
      return { alert: this.#open(alert.node, fault, alert.returns + 1), fault, isPart: false };
    const isPart = fault !== undefined && this.#hasOutgrown(alert, fault);
    const seen = isPart ? { ...alert, ageSeconds: 0 } : fault;
    const next = ageAlert(alert, seen, visibility, this.#elapsedSeconds);
    return next === null ? null : { alert: next, fault, isPart };
  }

  /**
   * True where an operator handles an alert of fewer GPUs than have the fault now. The others get
   * an alert of their own.
   */
  #hasOutgrown(alert: Alert, { parts = 1 }: OpenFault): boolean {
    return parts > (alert.parts ?? 1) && (alert.explainedBy !== null || this.#isHandled(alert));
  }

  #keep(alert: Alert, isPresent: boolean, removed: string | null): void {
    const fires = alert.state === "firing" && isPresent && alert.explainedBy === null && !alert.told;
    const ends = alert.state === "resolved" && alert.told;
    if (fires) this.events.push(alertEvent("ALERT_FIRING", alert));
    if (ends) this.events.push(alertEvent("ALERT_RESOLVED", alert, removed));
    this.alerts.push(fires || ends ? { ...alert, told: fires } : alert);
  }

  #open(node: string | null, fault: OpenFault, returns: number): Alert {
    const identity = `${node ?? ""} ${fault.kind} ${fault.subject}`;
    const id = createAlertId(identity, this.#wallMs, (other) => this.#ids.has(other));
    this.#ids.add(id);
    return openAlert({ id, node, returns }, fault, this.#wallMs);
  }
}

/**
 * An alert with its present fault, if there is one. `isPart`: it stands for fewer GPUs than the
 * fault.
 */
interface SteppedAlert {
  readonly alert: Alert;
  readonly fault: OpenFault | undefined;
  readonly isPart: boolean;
}

/**
 * A firing critical alert about a component is no consequence of its node's absence. It stays visible, so that
 * neither a warning nor an acknowledged or silenced outage hides it.
 */
function mayInhibit(ofNode: Alert, { severity, state, kind }: Alert): boolean {
  if (severity !== "critical" || state !== "firing") return true;
  return ofNode.severity === "critical" && isOfWholeNode(kind);
}

/**
 * Id of the alert that explains this one. An alert that is over keeps it, since both may return
 * soon.
 */
function explanationOf(alert: Alert, cause: Alert | undefined, groupAlertId: string | null): string | null {
  if (alert.goneSeconds !== null) return alert.explainedBy;
  if (cause !== undefined && cause !== alert) return cause.id;
  return isDown(alert.kind) || alert.kind === "node_not_back" ? groupAlertId : null;
}

/**
 * Faults of severity `info` are no alerts. Of two equal faults the first counts, which is the
 * worst.
 */
function alertable(faults: readonly OpenFault[]): readonly OpenFault[] {
  if (faults.length === 0) return faults;
  const seen = new Set<string>();
  return faults.filter(({ kind, subject, severity }) => {
    const key = `${kind} ${subject}`;
    if (severity === "info" || seen.has(key)) return false;
    seen.add(key);
    return true;
  });
}
