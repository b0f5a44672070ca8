// core: pure

import { gpusOf, isUncleanAbsence, notBackFault } from "@ringrift/node-state/internal";
import type { Alert, EventOccurrence, OpenFault } from "@ringrift/protocol";
import {
  isJobEnd,
  isSameFault,
  isShareable,
  isSharedFault,
  joinGpuFaults,
  type Resolution,
} from "@ringrift/protocol/internal";
import { alertEvent } from "./alert-events.ts";
import type { AlertFacts } from "./alert-facts.ts";
import { createAlertId } from "./alert-id.ts";
import { limitAlerts } from "./alert-limit.ts";
import { ageAlert, openAlert } from "./alert-step.ts";
import { FailureDomains } from "./failure-domains.ts";
import { findGroupShutdowns, withNotBack } from "./group-shutdowns.ts";
import { awaitsBootId, covers, isHeld, markHidden } from "./reboots.ts";
import { relapseOf } from "./relapse.ts";
import { awaitsRepair, withFailedRepair, withRepairFailure } from "./repair-outcome.ts";
import {
  jobResolutionOf,
  type ResolutionFacts,
  removed,
  resolutionOf,
  withLateJobEnd,
  withOrigin,
} from "./resolution.ts";
import { type CapacityLoss, ServiceAlerts } from "./service-alerts.ts";
import { findSharedIncidents, type SharedIncident } from "./shared-incidents.ts";
import { parentFault, parentResolution, withMemberDelay } from "./shared-parent.ts";
import { findGroupOutages, type GroupOutage, isDown } from "./stopped-together.ts";
import {
  type AlertNode,
  invisible,
  isAbsence,
  isOfWholeNode,
  type Visibility,
  visibilityOfCluster,
  visibilityOfMissing,
  visibilityOfNode,
  visibilityOfRemoved,
} from "./visibility.ts";

export interface AlertStep {
  readonly alerts: readonly Alert[];
  /** `ALERT_FIRING` and `ALERT_RESOLVED`, for alerts that are not inhibited. */
  readonly events: readonly EventOccurrence[];
  /** The number of alerts dropped at the limit. */
  readonly dropped: number;
  /** @internal By ID, the alerts whose nodes exceed the capacity limit. */
  readonly losses?: ReadonlyMap<string, CapacityLoss>;
}

/**
 * Computes the next alerts from the previous ones and the current faults. It reads no clock, so a new leader can
 * continue from the same state.
 *
 * @param elapsedSeconds The time since `before` was computed.
 */
export function stepAlerts(before: readonly Alert[], facts: AlertFacts, elapsedSeconds: number): AlertStep {
  const schedulers = new ServiceAlerts(before, facts);
  const step = new Step(before, facts, elapsedSeconds, schedulers);
  const { rules } = facts;
  const changed = (fault: OpenFault): OpenFault => rules?.changed(fault) ?? fault;
  const domains = new FailureDomains(facts.nodes);
  const outages = findGroups(before, facts, domains, changed);
  const ofCluster = [
    ...facts.clusterFaults,
    ...outages.map(({ fault }) => fault),
    ...schedulers.clusterFaults,
  ];
  step.evaluate(null, ofCluster, visibilityOfCluster(facts.isSettled), null);
  const groupAlertOf = groupAlertIds(outages, step.alerts);
  const removals = schedulers.nodeFaults(step.alerts);
  // While down detection is suspended for a mass failure, a node that is down gets no alert of its own.
  const massFailure = step.alerts.find(
    ({ kind, goneSeconds }) => kind === "many_nodes_silent" && goneSeconds === null,
  );
  for (const node of facts.nodes) {
    const { id, state } = node;
    if (state !== "retired") step.addEarlierFaults(id);
    if (node.faults.length === 0 && !step.isOpen(id) && !removals.has(id)) continue;
    const listed =
      groupAlertOf.has(id) || step.isFiring(id, "node_not_back")
        ? withNotBack(node, changed)
        : withoutNotBack(node.faults, step.isFiring(id, "node_out_of_service"));
    const faults =
      state === "retired" ? [] : [...joinGpuFaults(listed, gpusOf(node)), ...(removals.get(id) ?? [])];
    const groupAlertId =
      groupAlertOf.get(id) ?? (node.link === "left" || step.hasFiredForOutage(id) ? null : massFailure?.id);
    const visibility = visibilityOfNode(node, rules, facts.awaitsFullReport?.(id));
    step.evaluate(id, faults, visibility, groupAlertId ?? null, node);
  }
  for (const node of step.remainingNodes())
    step.evaluate(node, [], visibilityOfUnlisted(node, facts, step), groupAlertOf.get(node) ?? null);
  step.evaluateSharedIncidents(domains);
  const { losses } = schedulers;
  return { ...limitAlerts(step.alerts, step.events), ...(losses.size > 0 && { losses }) };
}

/** A node that was shut down needs no second warning once it has one for being out of service. */
function withoutNotBack(faults: readonly OpenFault[], isReported: boolean): readonly OpenFault[] {
  return isReported
    ? faults.filter(({ kind, severity }) => kind !== "node_not_back" || severity === "critical")
    : faults;
}

function findGroups(
  before: readonly Alert[],
  { nodes, isSettled, handled, isInMaintenance = () => false }: AlertFacts,
  domains: FailureDomains,
  changed: (fault: OpenFault) => OpenFault,
): readonly GroupOutage[] {
  const isHandled = ({ id }: Alert): boolean => handled?.(before).has(id) ?? false;
  // A rule that turns off node_not_back turns off all alerts for clean shutdowns.
  const isOff = changed(notBackFault("", 0)).severity === "info";
  const shutdowns = isOff ? [] : findGroupShutdowns(before, { nodes, isSettled, isInMaintenance, isHandled });
  const groups = [...findGroupOutages(before, nodes, isSettled, domains), ...shutdowns];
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
  return visibilityOfMissing(
    facts.isSettled,
    facts.servers?.has(node) === false && step.hasServerAlert(node),
  );
}

/** A node's return, or its first report with its boot ID, can come between the resolution and its notification. */
function withLateReturn(alert: Alert, context: ResolutionFacts): Alert {
  const { node, facts } = context;
  if (!isAbsence(alert.kind) || node?.link !== "alive" || node.state === "retired") return alert;
  if (alert.resolution === "removed") return { ...alert, ...resolutionOf(alert, context) };
  if (alert.resolution !== "recovered" || !isUncleanAbsence(alert.kind)) return alert;
  // The BMC is read after that report, and its cause is useful until the resolved notification is sent.
  const limitSeconds = facts.reboots?.crashCause?.(node.id) === undefined ? 30 : 120;
  const isLate =
    alert.boot !== undefined &&
    (alert.goneSeconds ?? 0) < limitSeconds &&
    facts.reboots?.crashedBoot(node.id) === alert.boot;
  return isLate ? { ...alert, ...resolutionOf(alert, context) } : alert;
}

/** Evaluates one step, node by node. */
class Step {
  readonly alerts: Alert[] = [];
  readonly events: EventOccurrence[] = [];
  readonly #before: Map<string | null, Alert[]>;
  readonly #all: readonly Alert[];
  /** The earlier alerts of shared incidents, by ID. */
  readonly #parents: ReadonlyMap<string | null, Alert>;
  /** IDs of the alerts that fire unless a shared incident explains them. */
  readonly #deferred = new Set<string>();
  readonly #facts: AlertFacts;
  readonly #elapsedSeconds: number;
  readonly #ids: Set<string>;
  readonly #schedulers: ServiceAlerts;

  constructor(
    before: readonly Alert[],
    facts: AlertFacts,
    elapsedSeconds: number,
    schedulers: ServiceAlerts,
  ) {
    this.#all = before;
    this.#facts = facts;
    this.#schedulers = schedulers;
    this.#before = Map.groupBy(
      before.filter((alert) => !isSharedFault(alert)),
      ({ node }) => node,
    );
    this.#parents = new Map(before.filter(isSharedFault).map((alert) => [alert.id, alert]));
    this.#ids = new Set(before.map(({ id }) => id));
    // Ages must not decrease if the clock is set back.
    this.#elapsedSeconds = Math.max(0, elapsedSeconds);
  }

  /** Opens alerts for faults that appeared too shortly before a reboot or leader change to have one. */
  addEarlierFaults(node: string): void {
    for (const fault of this.#facts.reboots?.earlierFaults(node) ?? []) {
      const alerts = this.#before.get(node) ?? [];
      const unchanged = { ...fault, ageSeconds: 0 };
      const changed = this.#facts.rules?.changed(unchanged) ?? unchanged;
      if (
        changed.severity === "info" ||
        alerts.some((alert) => covers(alert, { ...changed, boot: fault.boot }))
      )
        continue;
      const firing = alerts.find((alert) => isSameFault(alert, fault) && alert.state === "firing");
      const known = firing ?? this.#open(node, changed, 0);
      const { subject, ageSeconds } = known;
      const alert = { ...known, ...changed, subject, ageSeconds, boot: fault.boot, goneSeconds: null };
      this.#before.set(node, [...alerts.filter((other) => !isSameFault(other, fault)), alert]);
    }
  }

  isOpen(node: string): boolean {
    return this.#before.has(node);
  }

  /** True for a node that was already down, and so is not part of a new mass failure. */
  hasFiredForOutage(node: string): boolean {
    return this.#before.get(node)?.some(({ kind, told }) => told && isDown(kind)) ?? false;
  }

  isFiring(node: string, wanted: string): boolean {
    return (this.#before.get(node) ?? []).some(
      ({ kind, state, goneSeconds }) => kind === wanted && state === "firing" && goneSeconds === null,
    );
  }

  /** True for a node with an alert that only servers have. */
  hasServerAlert(node: string): boolean {
    return this.#before.get(node)?.some(({ kind }) => kind.startsWith("server_")) ?? false;
  }

  /** Nodes whose alerts have not been evaluated in this step. */
  remainingNodes(): readonly string[] {
    return [...this.#before.keys()].filter((node) => node !== null);
  }

  /**
   * @param node Null for the cluster.
   * @param groupAlertId The ID of the group outage that includes this node.
   */
  evaluate(
    node: string | null,
    listed: readonly OpenFault[],
    visibility: Visibility,
    groupAlertId: string | null,
    health?: AlertNode,
  ): void {
    const before = (this.#before.get(node) ?? []).map((alert) => {
      if (health === undefined) return alert;
      const checksExpiry = (): boolean =>
        visibility.wouldList(alert.kind) && this.#facts.reboots?.mayBeDrained(health.id) === true;
      return markHidden(alert, health, listed, checksExpiry);
    });
    this.#before.delete(node);
    const hidden = before.filter(({ isHidden, goneSeconds }) => isHidden && goneSeconds === null);
    const counts = (fault: OpenFault): boolean =>
      before.some((alert) => alert.state !== "resolved" && isSameFault(alert, fault))
        ? !hidden.some((alert) => isSameFault(alert, fault))
        : node === null || this.#facts.isCarriedOver?.(node, fault) !== true;
    const isRepaired = (alert: Alert): boolean => !!health && awaitsRepair(alert, health, this.#facts);
    const faults = withFailedRepair(alertable(listed).filter(counts), before, isRepaired);
    const visibilityOf = (alert: Alert): Visibility =>
      (visibility.removed === null ? this.#schedulers.visibilityOf(alert) : undefined) ??
      (this.#staysOpen(alert, health) ? invisible : (this.#visibilityOfJob(alert, listed) ?? visibility));
    const stepped = before.flatMap((alert) => this.#advance(alert, faults, visibilityOf(alert)) ?? []);
    const newFaults = faults.filter(
      (fault) => !before.some((alert) => alert.goneSeconds === null && isSameFault(alert, fault)),
    );
    const context = { facts: this.#facts, before: this.#all, node: health, faults: listed, newFaults };
    const resolution = (alert: Alert): Resolution =>
      visibility.removed === null
        ? (this.#schedulers.resolutionOf(alert) ?? resolutionOf(alert, context))
        : removed(visibility.removed);
    const alertOf = new Map<OpenFault, Alert>();
    for (const fault of faults) {
      const known = stepped.findLast((each) => each.fault === fault && !each.isPart);
      const own = known ?? { alert: this.#open(node, fault, 0), fault, isPart: false };
      if (known === undefined) stepped.push(own);
      alertOf.set(fault, own.alert);
    }
    const groupOf = (alert: Alert): string | null =>
      isDown(alert.kind) || alert.kind === "node_not_back" ? groupAlertId : this.#schedulers.parentOf(alert);
    for (const { alert, fault } of withCauses(stepped, alertOf, groupOf, isRepaired)) {
      const located = health === undefined ? alert : withOrigin(alert, fault, health, this.#facts);
      const next = health === undefined ? located : withRepairFailure(located, health, this.#facts);
      const isNewlyResolved =
        next.state === "resolved" && before.some(({ id, state }) => id === next.id && state !== "resolved");
      // Only a relapse resolves an alert whose fault is present, and it has its resolution.
      if (isNewlyResolved) this.#resolve(fault === undefined ? { ...next, ...resolution(next) } : next);
      else
        this.#keep(
          withLateJobEnd(withLateReturn(next, context), this.#facts),
          fault !== undefined || next !== located,
        );
    }
  }

  /** Call after all nodes have been evaluated. */
  evaluateSharedIncidents(domains: FailureDomains): void {
    if (this.#parents.size + this.#deferred.size === 0) return;
    const earlier = new Map([...this.#parents.values()].map((alert) => [alert.subject, alert]));
    const parentOf = new Map<Alert, string>();
    const isHandled = (alert: Alert): boolean => this.#isHandled(alert);
    for (const incident of findSharedIncidents(this.#all, this.alerts, domains, isHandled)) {
      const parent = this.#stepParent(incident, earlier.get(incident.subject));
      if (parent === null) continue;
      earlier.delete(incident.subject);
      this.#keep(parent, true);
      // A pending parent must not hide a firing alert.
      const covered = incident.members.filter(
        ({ state }) => parent.state === "firing" || state === "pending",
      );
      for (const member of covered) parentOf.set(member, parent.id);
    }
    for (const parent of earlier.values()) this.#resolveParent(parent);
    this.#link(parentOf);
  }

  #link(parentOf: ReadonlyMap<Alert, string>): void {
    for (const [index, alert] of this.alerts.entries()) {
      const explainedBy = parentOf.get(alert);
      if (explainedBy !== undefined) this.alerts[index] = { ...alert, explainedBy };
      else if (this.#deferred.has(alert.id)) this.alerts[index] = this.#announce(alert);
    }
  }

  /** Null if a rule turns shared incidents off. Other rules apply through the members. */
  #stepParent(incident: SharedIncident, known: Alert | undefined): Alert | null {
    const fault = parentFault(incident);
    if (this.#facts.rules?.changed(fault).severity === "info") return null;
    const parent = (known && this.#advance(known, [fault], invisible)?.alert) ?? this.#open(null, fault, 0);
    if (known?.state !== "firing") return withMemberDelay(parent, incident);
    // While its nodes recover, the summary keeps the extent of the failure, and the evidence lists the rest.
    return incident.isRecovering ? { ...parent, summary: known.summary } : parent;
  }

  #resolveParent(parent: Alert): void {
    if (parent.state === "pending") return;
    const handled = (): ReadonlySet<string> | undefined => this.#facts.handled?.([...this.alerts]);
    const resolution =
      parent.state === "firing" ? parentResolution(parent, this.#all, this.alerts, handled) : null;
    const removal = resolution?.resolution === "removed" ? resolution.resolutionReason : null;
    const next = ageAlert(
      parent,
      undefined,
      { wouldList: () => true, removed: removal },
      this.#elapsedSeconds,
    );
    if (next?.state === "resolved" && resolution !== null) this.#resolve({ ...next, ...resolution });
    else if (next !== null) this.alerts.push(next);
  }

  #staysOpen(alert: Alert, node: AlertNode | undefined): boolean {
    const { reboots } = this.#facts;
    if (node === undefined) return false;
    return (
      isHeld(alert, node, reboots) ||
      awaitsBootId(alert, node, reboots) ||
      awaitsRepair(alert, node, this.#facts)
    );
  }

  /** A job's alert stays open until it is known whether the job resumed. The end of a job cannot flap. */
  #visibilityOfJob(alert: Alert, listed: readonly OpenFault[]): Visibility | undefined {
    if (alert.state !== "firing" || listed.some((fault) => isSameFault(alert, fault))) return undefined;
    const outcome = jobResolutionOf(alert, this.#facts);
    if (outcome === null) return invisible;
    return outcome && isJobEnd(outcome.resolution)
      ? visibilityOfRemoved(outcome.resolutionReason)
      : undefined;
  }

  #resolve(alert: Alert): void {
    // These events are the only lasting record of a hidden fault.
    if (alert.isHidden && !alert.told) this.events.push(alertEvent("ALERT_FIRING", alert));
    // Fault histories and usage reports need to know the members of a shared incident.
    if (alert.isHidden || alert.told || this.#parents.has(alert.explainedBy))
      this.events.push(alertEvent("ALERT_RESOLVED", alert));
    this.alerts.push({ ...alert, told: false });
  }

  #advance(alert: Alert, faults: readonly OpenFault[], visibility: Visibility): SteppedAlert | null {
    const fault = faults.find((other) => isSameFault(alert, other));
    // Operators have seen the alert resolve, and may have acknowledged it, so a recurrence opens a new one.
    if (fault !== undefined && alert.state === "resolved")
      return { alert: this.#open(alert.node, fault, alert.returns + 1), fault, isPart: false };
    const relapse = relapseOf(alert, fault, this.#facts);
    if (relapse !== null) return { alert: { ...alert, ...relapse, state: "resolved" }, fault, isPart: false };
    const isPart = fault !== undefined && this.#hasOutgrown(alert, fault);
    const seen = isPart ? { ...alert, ageSeconds: 0 } : fault;
    const next = ageAlert(alert, seen, visibility, this.#elapsedSeconds);
    return next === null ? null : { alert: next, fault, isPart };
  }

  /** Whether the fault has spread beyond the GPUs of a handled or inhibited alert. It then gets a new alert. */
  #hasOutgrown(alert: Alert, { parts = 1 }: OpenFault): boolean {
    const isExplained = alert.explainedBy !== null && !this.#parents.has(alert.explainedBy);
    return parts > (alert.parts ?? 1) && (isExplained || this.#isHandled(alert));
  }

  #isHandled({ id }: Alert): boolean {
    return this.#facts.handled?.(this.#all).has(id) ?? false;
  }

  #keep(alert: Alert, isPresent: boolean): void {
    const isDeferred = isPresent && isShareable(alert.kind);
    if (isDeferred) this.#deferred.add(alert.id);
    this.alerts.push(isPresent && !isDeferred ? this.#announce(alert) : alert);
  }

  #announce(alert: Alert): Alert {
    if (alert.state !== "firing" || alert.explainedBy !== null || alert.told) return alert;
    this.events.push(alertEvent("ALERT_FIRING", alert));
    return { ...alert, told: true };
  }

  #open(node: string | null, fault: OpenFault, returns: number): Alert {
    const identity = `${node ?? ""} ${fault.kind} ${fault.subject}`;
    const id = createAlertId(identity, this.#facts.wallMs, (other) => this.#ids.has(other));
    this.#ids.add(id);
    return openAlert({ id, node, returns }, fault, this.#facts.wallMs);
  }
}

/** An alert with its current fault, if any. With `isPart`, the alert covers fewer GPUs than the fault. */
interface SteppedAlert {
  readonly alert: Alert;
  readonly fault: OpenFault | undefined;
  readonly isPart: boolean;
}

/**
 * A firing critical component alert is not a consequence of its node's absence. It stays visible, so that neither a
 * warning nor an acknowledged or silenced outage hides it.
 */
function mayInhibit(ofNode: Alert, alert: Alert, isRepaired: (alert: Alert) => boolean): boolean {
  const { severity, state, kind } = alert;
  // A failed repair inhibits only the faults that it was meant to fix.
  if (ofNode.kind === "repair_failed" && severity === "critical")
    return ofNode.severity === "critical" && (isRepaired(alert) || alert.explainedBy === ofNode.id);
  if (severity !== "critical" || state !== "firing") return true;
  return ofNode.severity === "critical" && isOfWholeNode(kind);
}

/** Links each alert of a node to the alert that inhibits it. */
function withCauses(
  stepped: readonly SteppedAlert[],
  alertOf: ReadonlyMap<OpenFault, Alert>,
  groupOf: (alert: Alert) => string | null,
  isRepaired: (alert: Alert) => boolean,
): readonly SteppedAlert[] {
  const ofNode = stepped.find(({ alert, fault }) => fault !== undefined && isOfWholeNode(alert.kind))?.alert;
  const hold = stepped.find(({ fault }) => fault?.kind === "inspection_required")?.alert;
  return stepped.map(({ alert, fault, isPart }) => {
    const ofHidden = alert.isHidden && alert.state === "pending" ? hold : undefined;
    const ofFault = fault === undefined ? ofHidden : alertOf.get(fault);
    const cause = ofNode !== undefined && mayInhibit(ofNode, alert, isRepaired) ? ofNode : ofFault;
    const explainedBy = explanationOf(alert, cause, groupOf(alert));
    const explained = explainedBy === alert.explainedBy ? alert : { ...alert, explainedBy };
    return { alert: explained, fault, isPart };
  });
}

/** The ID of the inhibiting alert. An alert whose fault has cleared keeps it, because both may return soon. */
function explanationOf(alert: Alert, cause: Alert | undefined, groupAlertId: string | null): string | null {
  if (alert.goneSeconds !== null) return alert.explainedBy;
  if (cause !== undefined && cause !== alert) return cause.id;
  return groupAlertId;
}

/** Drops `info` faults, and keeps the first of any duplicates, which is the most severe. */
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
