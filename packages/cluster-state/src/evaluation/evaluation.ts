import type { AlertFacts } from "@ringrift/alerts/internal";
import { handledAlerts, ServiceStates, silenceOf } from "@ringrift/alerts/internal";
import type { JobSnapshot } from "@ringrift/job-tracker/internal";
import { sharedCauses, sharedSlowdowns } from "@ringrift/jobs/internal";
import type { MeshEvent, MeshStatus } from "@ringrift/mesh";
import { restartOf } from "@ringrift/presentation/internal";
import type { Alert, EventOccurrence, LeaderView, NodeReport, RecoveryMemory } from "@ringrift/protocol";
import type { OwnerState } from "@ringrift/protocol/internal";
import { labelsOf, type RecoveryMode, recoveryOf } from "@ringrift/rules/internal";
import type { ClusterFacts, ClusterStore } from "../state/cluster-store.ts";
import type { LeaderState } from "../state/leader-state.ts";
import { isServerExcluded, listedNames } from "../state/listed-servers.ts";
import { withoutObservations } from "../state/saved-overview.ts";
import type { SavedOverview } from "../state/saved-overview-schema.ts";
import { createStateUpdates } from "../state/state-updates.ts";
import { withContext } from "./alert-context.ts";
import { clusterFaults, evaluateCluster } from "./compose-view.ts";
import { MeshEvents } from "./mesh-events.ts";
import { Recurrences } from "./recurrences.ts";
import { throttle } from "./throttle.ts";

/** Unauthenticated peers must cause no work. Servers compare their stored data every few seconds, but only new events matter. */
function needsEvaluation(event: MeshEvent): boolean {
  if (event.type === "history") return event.message.type === "events";
  return !["view", "refused", "blocked", "usage", "audit"].includes(event.type);
}

/** The inputs of the cluster state. The leader replicates each change immediately. */
export interface Evaluation {
  onMeshEvent(event: MeshEvent): void;
  applyReport(nodeId: string, report: NodeReport): void;
  /** Adds what an earlier run saved, if it was not available as the `saved` option. */
  restore(saved: SavedOverview): void;
  /** Updates everything that depends on time alone. Call it about once per second. */
  tick(): void;
  /** Records a delivery, so that the next leader does not repeat it. */
  changeNotification(...change: Parameters<LeaderState["changeNotification"]>): void;
  /** Replaces the drains and repairs, and records their events. */
  setRecovery(recovery: RecoveryMemory, occurrences: readonly EventOccurrence[]): void;
  /** @internal Replaces the queued notifications of job owners. */
  setOwnerState(owners: OwnerState): void;
  /** @internal */
  recordEvent(event: EventOccurrence): void;
  /** Calls the listener after each evaluation, and after each view from the leader. */
  onDecision(listener: () => void): void;
}

/** Evaluates the cluster about once per second, and soon after each relevant change. */
export function createEvaluation(store: ClusterStore): Evaluation {
  const { options, isServer, events, orchestrator, latestView, leaderState, jobs, wallSeconds } = store;
  const { identity, nowSeconds } = options;
  const { topology } = orchestrator;
  const updates = createStateUpdates(store);
  const meshEvents = new MeshEvents(identity.elector === "etcd");
  const listeners: (() => void)[] = [];
  const policyOf = (kind: string, node: string): RecoveryMode =>
    recoveryOf(orchestrator.rules.current, kind, () => orchestrator.getNodeHealth(node));
  const reboots: NonNullable<AlertFacts["reboots"]> = {
    currentBoot: (node) => orchestrator.boots.current(node),
    crashedBoot: (node) => orchestrator.boots.crashed(node),
    crashCause: (node) => orchestrator.boots.crashCause(node),
    earlierFaults: (node) => orchestrator.boots.earlierFaults(node, nowSeconds()),
    awaitsBootId: (node) => orchestrator.awaitsBootId(node),
    wasOrdered: (node, boot) => leaderState.wasRebootOrdered(node, boot),
    // After a failover, the scheduler can have a drain that the last view lacks.
    mayBeDrained: (node) =>
      leaderState.isDrainedAutomatically(node) ||
      (leaderState.recovery.isKnown && !leaderState.recovery.isCurrent),
    awaitsDrain: (alert) =>
      leaderState.recovery.isKnown &&
      leaderState.isUndrainedSince(alert) &&
      policyOf(alert.kind, alert.node ?? "") !== "advise",
  };
  if (options.saved != null) updates.restore(options.saved);
  // A pause that continues after a restart is not an event.
  let gateState = isServer ? store.gate().state : "running";

  /** @param mesh Passed on, because each status lists all members. @returns Whether it evaluated as the leader. */
  function evaluate(mesh = options.mesh()): boolean {
    events.setRole(mesh);
    store.invalidateSummary();
    const isAwake = !events.isWaking();
    const isLeader = isAwake && mesh.isLeader;
    // Without a leader, each server reports what it sees.
    const isAlone = isAwake && isServer && !store.isStarting() && latestView.fresh(nowSeconds()) === null;
    // Only a leader queries the schedulers.
    if (isAlone && !isLeader) leaderState.recovery = withoutObservations(leaderState.recovery);
    if (isLeader || isAlone) {
      const facts = store.facts(mesh);
      stepAlerts(facts);
      if (isLeader) publish(composeView(facts));
    }
    if (isAwake) recordGate(mesh);
    // The other servers would adopt the events that an excluded one has observed.
    if (isLeader || (isAlone && !isServerExcluded(mesh))) events.recordPending();
    // Computed now, while the nodes are composed, so that no request has to read all of them.
    if (isServer) store.summary();
    callListeners();
    return isLeader;
  }
  const scheduleEvaluation = throttle(() => evaluate());
  function evaluateSoon(): void {
    store.invalidateSummary();
    if (isServer) scheduleEvaluation();
  }
  store.agents.onRemove = evaluateSoon;
  const recurrences = new Recurrences(options.eventLog, evaluateSoon);

  /** Steps the alerts and their notifications. */
  function stepAlerts(cluster: ClusterFacts): void {
    let snapshot: JobSnapshot | undefined;
    const { isSettled } = cluster;
    const { recovery } = leaderState;
    const { acknowledged, silences } = store.operators.decisions;
    // Steps are not renewed before the agents have connected.
    const service = new ServiceStates(
      isSettled ? recovery : { ...recovery, steps: [] },
      orchestrator.rules.current.capacity,
    );
    const facts = {
      // The nodes as this server sees them: the last view's state of a silent node may be old.
      nodes: orchestrator.getNodes(),
      clusterFaults: clusterFaults(cluster),
      isSettled,
      removalReason: (node: string) => store.agents.removalReason(node),
      awaitsFullReport: (node: string) => orchestrator.awaitsFullReport(node),
      isCarriedOver: orchestrator.isCarriedOver.bind(orchestrator),
      isInMaintenance: (node: string) => leaderState.isInMaintenance(node),
      servers: listedNames(cluster.mesh),
      wallMs: Math.floor(wallSeconds() * 1000),
      receivers: options.receivers?.() ?? [],
      handled: (alerts: readonly Alert[]) => handledAlerts(store.alertRows(alerts)),
      isAcknowledged: (id: string) => {
        const acknowledgement = acknowledged.get(id);
        return acknowledgement !== undefined && acknowledgement.incident === undefined;
      },
      rules: orchestrator.rules,
      reboots,
      service,
      acknowledgedAt: (id: string) => acknowledged.get(id)?.at,
      isSilenced: (node: string, kind: string) => {
        const health = silences.length > 0 && orchestrator.getNodeHealth(node);
        return !!health && silenceOf({ node, kind }, labelsOf(health), silences, wallSeconds()) !== null;
      },
      isRepairCompleted: (node: string) => leaderState.repairOf(node)?.state === "completed",
      repairOf: (node: string) => leaderState.repairOf(node),
      ...options.receiverFacts?.(),
      deadlines: options.deadlines?.(),
      withContext: (alerts: readonly Alert[], before: readonly Alert[]) => {
        if (alerts.length === 0) return alerts;
        recurrences.keepOnly(alerts);
        return withContext(alerts, before, {
          isSettled,
          service,
          restarts: recovery.restarts,
          policyOf,
          recurrenceOf: (alert) => recurrences.of(alert),
        });
      },
      jobResolution: (alert: Alert) => {
        // A restart that stalls needs attention.
        const { stage } = restartOf(alert, store.operators.decisions.requeues ?? []) ?? {};
        if (stage === "planned" || stage === "held") return null;
        const isNotified = leaderState.notifications.some(({ id }) => id === alert.notification);
        snapshot ??= jobs.snapshot();
        return alert.state !== "resolved" || isNotified ? jobs.resolutionOf(alert, snapshot) : null;
      },
      sharesSlowdown: sharedSlowdowns(jobs.slow),
      sharesCause: sharedCauses(
        jobs.hung,
        (id) => orchestrator.getNodeHealth(id)?.faults ?? [],
        nowSeconds(),
      ),
    };
    for (const event of leaderState.step(facts, nowSeconds())) events.add(event);
  }

  /** @param before The facts before the alerts were stepped. */
  function composeView(before: ClusterFacts): LeaderView {
    const { alerts, notifications, stopped, returned, owners } = leaderState;
    const facts = { ...before, alerts, notifications, stopped, returned };
    const slowdowns = jobs.speeds.toReplicate(wallSeconds() - nowSeconds());
    return {
      ...evaluateCluster(facts, (score) => latestView.evaluateGate(score, nowSeconds())),
      ...(slowdowns.length > 0 && { slowdowns }),
      ...(owners && { owners }),
      topology: topology.groups(),
      nodeListRevision: store.agents.revision().number,
    };
  }

  function publish(view: LeaderView, at = nowSeconds()): void {
    latestView.last = { view, at };
    options.publishView?.(view);
  }

  function publishChange(change: Partial<LeaderView>): void {
    const { last } = latestView;
    if (events.role.isLeader && last !== null) publish({ ...last.view, ...change }, last.at);
  }

  function recordGate(mesh?: MeshStatus): void {
    const { state, reasons } = store.gate(mesh);
    if (state === gateState) return;
    gateState = state;
    events.add({ name: state === "paused" ? "PIPELINE_PAUSED" : "PIPELINE_RESUMED", data: { reasons } });
  }

  function callListeners(): void {
    for (const listener of listeners) listener();
  }

  function applyReport(nodeId: string, report: NodeReport): void {
    if (updates.applyReport(nodeId, report)) evaluateSoon();
  }

  return {
    restore: (saved) => {
      updates.restore(saved);
      evaluate();
    },
    applyReport,
    onMeshEvent: (event) => {
      if (event.type === "report") return applyReport(event.nodeId, event.report);
      // After a suspension, these say nothing about the peers. The next tick applies all members.
      if ((event.type === "member" || event.type === "mass_failure") && events.isWaking()) return;
      updates.applyEvent(event);
      if (event.type === "view") callListeners();
      if (event.type === "view" || event.type === "gate") recordGate();
      const massFailure = event.type === "mass_failure" ? store.activeMesh().massFailure : null;
      const occurrence = meshEvents.of(event, massFailure);
      if (occurrence !== null) events.add(occurrence);
      if (needsEvaluation(event)) evaluateSoon();
    },
    tick: () => {
      const mesh = options.mesh();
      store.startup.note(mesh.refused.too_many ?? 0, nowSeconds());
      updates.applyMembers(mesh);
      store.agents.tick();
      if (mesh.isLeader && store.isSettled()) topology.keepOnly(orchestrator.agents.has);
      jobs.sample();
      const isLeader = evaluate(mesh);
      if (isServer) jobs.tick(isLeader);
    },
    changeNotification: (id, next) => {
      leaderState.changeNotification(id, next);
      publishChange({ notifications: leaderState.notifications });
      // The evaluation saves it. Calling the listeners here would reenter the sender.
      evaluateSoon();
    },
    setRecovery: (recovery, occurrences) => {
      if (recovery.repairs !== leaderState.recovery.repairs) {
        orchestrator.refresh();
        store.invalidateSummary();
      }
      leaderState.recovery = recovery;
      for (const event of occurrences) events.add(event);
      publishChange({ recovery });
    },
    setOwnerState: (owners) => {
      leaderState.owners = owners;
      publishChange({ owners });
      evaluateSoon();
    },
    recordEvent: (event) => events.add(event),
    onDecision: (listener) => void listeners.push(listener),
  };
}
