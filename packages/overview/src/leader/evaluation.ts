import { sharedCauses, sharedSlowdowns } from "@ringrift/jobs/internal";
import type { AgreedView, MeshEvent, MeshStatus } from "@ringrift/mesh";
import { type AlertFacts, decisionEvents } from "@ringrift/orchestrator";
import type { Alert, EventOccurrence, LeaderView, NodeReport, RecoveryMemory } from "@ringrift/protocol";
import { maskReport, maskView, type OwnerState } from "@ringrift/protocol/internal";
import type { OverviewOptions } from "../options.ts";
import type { ClusterFacts, ClusterStore } from "../state/cluster-store.ts";
import { type DatedView, offlineNodes, statesOf } from "../state/dated-view.ts";
import type { LeaderState } from "../state/leader-state.ts";
import { listedNames, serverStanding, standsAside } from "../state/listed-servers.ts";
import { decidedBefore } from "../state/saved-overview.ts";
import type { SavedOverview } from "../state/saved-overview-schema.ts";
import type { ClusterEvents } from "./cluster-events.ts";
import { clusterFaults, evaluateCluster } from "./compose-view.ts";
import { HangRecorder } from "./hang-recorder.ts";
import type { LostJobs } from "./lost-jobs.ts";
import { MeshEvents } from "./mesh-events.ts";
import { handledAlerts } from "./notification-source.ts";
import { throttle } from "./throttle.ts";

/** Another leader's decision calls for none here, a report has called for one itself, and strangers must cause no work. */
const needNoStep: ReadonlySet<MeshEvent["type"]> = new Set(["view", "report", "refused", "blocked"]);

/** Servers compare their stored data every few seconds. Only new events can change what a step shows. */
function isRoutineReplication(event: MeshEvent): boolean {
  if (event.type === "history") return event.message.type !== "events";
  return event.type === "usage" || event.type === "audit";
}

/** How a program's knowledge of the cluster changes. */
export interface Evaluation {
  onMeshEvent(event: MeshEvent): void;
  applyReport(nodeId: string, report: NodeReport): void;
  /** Adds what an earlier run saved, if it was not available as the `saved` option. */
  restore(saved: SavedOverview): void;
  /** Renews everything that changes with time alone; call it about once a second. */
  tick(): void;
  /**
   * Notes a message to people. The other servers get it at once, so that the next leader does not
   * send it again.
   */
  changeNotification(...change: Parameters<LeaderState["changeNotification"]>): void;
  /** Notes which nodes are drained, and what happened to them. The other servers get it at once. */
  setRecovery(recovery: RecoveryMemory, occurrences: readonly EventOccurrence[]): void;
  /** @internal Replicates and saves the queued notifications of job owners. */
  setOwnerState(owners: OwnerState): void;
  /** @internal Sets the test for a node whose automatic drain may be missing from the recovery state. */
  setUnknownDrains(isUnknown: (node: string) => boolean): void;
  /** Calls the listener after each decision, of this server or another. */
  onDecision(listener: () => void): void;
}

/** Hears what happens, and decides for the cluster if this server leads. */
export function createEvaluation(
  options: OverviewOptions,
  store: ClusterStore,
  events: ClusterEvents,
  lostJobs: LostJobs,
): Evaluation {
  const { identity, nowSeconds } = options;
  const { isServer, role, orchestrator, latestView, leaderState, operators, startup, wallSeconds } = store;
  const { topology } = orchestrator;
  const meshEvents = new MeshEvents(identity.elector === "etcd");
  const hangs = new HangRecorder(store, options.eventLog, (event) => events.add(event));
  const listeners: (() => void)[] = [];
  const reboots: NonNullable<AlertFacts["reboots"]> = {
    currentBoot: (node) => orchestrator.boots.current(node),
    crashedBoot: (node) => orchestrator.boots.crashed(node),
    earlierFaults: (node) => orchestrator.boots.earlierFaults(node, nowSeconds()),
    awaitsBootId: (node) => orchestrator.awaitsBootId(node),
    wasOrdered: (node, boot) => leaderState.wasRebootOrdered(node, boot),
    mayBeDrained: (node) => leaderState.isDrainedAutomatically(node) || leaderState.isDrainUnknown(node),
  };
  let isAside = false;
  let hasFollowed = false;
  if (options.saved != null) restore(options.saved);
  // A pause that goes on is no event.
  let gateState = isServer ? store.gate().state : "running";

  /**
   * One step, about once a second and soon after each change that matters. The mesh lists all its
   * members for each status, so `mesh` can be passed on.
   */
  function step(mesh = options.mesh()): void {
    role.follow(mesh);
    const isAwake = !events.isWaking();
    const isLeader = isAwake && mesh.isLeader;
    // Without a leader, each server reports what it sees.
    const isAlone = isAwake && isServer && !store.isStarting() && latestView.fresh(nowSeconds()) === null;
    // Only a leader queries the schedulers.
    if (isAlone && !isLeader) leaderState.recovery = { ...leaderState.recovery, schedulable: undefined };
    if (isLeader || isAlone) {
      const facts = store.facts(mesh);
      alert(facts);
      if (isLeader) share(decide(facts));
    }
    if (isAwake) recordGate(mesh);
    // The others keep the history of the cluster, and would take over what this server saw from outside.
    if (isLeader || (isAlone && !standsAside(mesh))) events.recordPending();
    callListeners();
  }
  const stepSoon = isServer ? throttle(() => step()) : () => undefined;
  store.agents.onRemove = stepSoon;

  function restore(saved: SavedOverview): void {
    const decided = decidedBefore(saved);
    const revision = saved.nodeListRevision ?? { origin: "", number: 0 };
    const newerBy = revision.number - store.agents.revision().number;
    // Another leader's node list and view supersede the saved ones.
    if (!hasFollowed || newerBy >= 0) orchestrator.restoreNodes(saved.nodes, statesOf(decided?.view));
    if (hasFollowed) return;
    orchestrator.boots.restore(saved.boots ?? []);
    if (newerBy > 0) store.agents.remove([], revision);
    if (decided === null) return;
    if (latestView.last === null) hearLeader(decided);
    else {
      leaderState.merge(maskView(decided.view, options.jobErrors));
      topology.adopt([...(decided.view.topology ?? []), ...topology.groups()]);
    }
  }

  // Hear.

  function hearLeader(heard: DatedView): void {
    // An older leader sends no topology. The last known one is then saved with its view.
    if (heard.view.topology !== undefined) topology.adopt(heard.view.topology);
    const view = {
      ...heard,
      view: { ...maskView(heard.view, options.jobErrors), topology: topology.groups() },
    };
    latestView.adopt(view);
    leaderState.adopt(view);
    store.jobSpeeds.adopt(view.view.slowdowns ?? [], wallSeconds() - nowSeconds());
    // An outdated view may list nodes that have been forgotten since.
    const { nodeListRevision = Number.POSITIVE_INFINITY } = view.view;
    if (nodeListRevision >= store.agents.revision().number)
      orchestrator.restoreNodes(offlineNodes(view), statesOf(view.view));
    if (isServer) orchestrator.restoreDifferences(view.view.nodes, view.at);
    callListeners();
  }

  function hearMembers(mesh: MeshStatus): void {
    isAside = standsAside(mesh);
    // Agents connect only to the servers of the list, and only to those that take them.
    if (isAside) startup.restart(nowSeconds());
    const standing = serverStanding(mesh, identity.id);
    orchestrator.applyServers(standing);
    const members = standing.members.filter((member) => store.isOwn(member));
    if (!events.isWaking()) orchestrator.applyMembers(members, nowSeconds(), store.isSettled());
  }

  function hearOperators(next: AgreedView): void {
    const { confirmed: wasConfirmed, decisions: before } = operators;
    if (!operators.take(next)) return;
    const { decisions } = operators;
    if (wasConfirmed)
      for (const event of decisionEvents(before, decisions, leaderState.alerts, wallSeconds()))
        events.add(event);
    orchestrator.setRetired(decisions.retired, wasConfirmed ? null : identity.startedAtSeconds);
    options.publishRetired?.(decisions.retired);
  }

  /** Servers send a full report every second, which must not cause extra steps. */
  function isHealthyServerAgain(
    nodeId: string,
    { full, state, faults = [], gateAsked }: NodeReport,
  ): boolean {
    if (!full || state !== "healthy" || faults.length > 0) return false;
    const before = orchestrator.getNodeHealth(nodeId);
    return (
      before?.role === "server" &&
      before.state === state &&
      before.faults.length === 0 &&
      before.gateAsked === gateAsked
    );
  }

  function hearReport(nodeId: string, report: NodeReport): void {
    const isRepeated = isHealthyServerAgain(nodeId, report);
    lostJobs.beforeReport(nodeId, report);
    orchestrator.applyReport(nodeId, maskReport(report, options.jobErrors), nowSeconds());
    if (isRepeated) return;
    // A delta holds only what changed, and most of that matters to no decision.
    const { full, state, faults, circuits } = report;
    if (full || [state, faults, circuits].some((part) => part !== undefined)) stepSoon();
  }

  function hear(event: MeshEvent): void {
    switch (event.type) {
      case "report":
        hearReport(event.nodeId, event.report);
        break;
      case "view":
        hasFollowed = true;
        hearLeader({ view: event.view, at: nowSeconds() });
        orchestrator.boots.followLeader(event.view, nowSeconds());
        events.onLeaderView();
        recordGate();
        break;
      case "gate":
        recordGate();
        break;
      case "retired":
        orchestrator.setRetired(new Map(event.retired === null ? [] : [[identity.id, event.retired]]), null);
        break;
      case "member":
        if (store.isOwn(event.member)) orchestrator.applyMember(event.member, nowSeconds());
        break;
      case "servers":
        hearMembers(options.mesh());
        break;
      case "refused":
        // Else it would advise to give the agents its own wrong settings.
        if (!isAside) orchestrator.applyRefusal(event.refusal, nowSeconds());
        break;
      case "blocked":
        orchestrator.refused.block(event.address, nowSeconds());
        break;
      case "connected":
        orchestrator.refused.forget(event.nodeId);
        break;
      case "agreed":
        hearOperators(event.agreed);
        break;
      case "leader":
        role.follow(options.mesh());
        break;
      default:
    }
  }

  // Judge and alert.

  /** Steps the alerts, and the messages to people about them. */
  function alert(cluster: ClusterFacts): void {
    const facts = {
      // The nodes as this server sees them: the last view's state of a silent node may be old.
      nodes: orchestrator.getNodes(),
      clusterFaults: clusterFaults(cluster),
      isSettled: cluster.isSettled,
      removalReason: (node: string) => store.agents.removalReason(node),
      awaitsFullReport: (node: string) => orchestrator.awaitsFullReport(node),
      isCarriedOver: orchestrator.isCarriedOver.bind(orchestrator),
      isInMaintenance: (node: string) => leaderState.isInMaintenance(node),
      servers: listedNames(cluster.mesh),
      wallMs: Math.floor(wallSeconds() * 1000),
      receivers: options.receivers?.() ?? [],
      handled: (alerts: typeof leaderState.alerts) => handledAlerts(store.alertRows(alerts)),
      rules: orchestrator.rules,
      reboots,
      isRepairCompleted: (node: string) => leaderState.repairOf(node)?.state === "completed",
      jobResolution: (alert: Alert) =>
        alert.state !== "resolved" || leaderState.notifications.some(({ id }) => id === alert.notification)
          ? store.jobResolutions.of(alert)
          : null,
      sharesSlowdown: sharedSlowdowns(store.slowJobs),
      sharesCause: sharedCauses(
        store.hungJobs,
        (id) => orchestrator.getNodeHealth(id)?.faults ?? [],
        nowSeconds(),
      ),
    };
    for (const event of leaderState.step(facts, nowSeconds())) events.add(event);
  }

  // Decide and share.

  /** @param before The facts before the alerts were stepped; all else in them still holds. */
  function decide(before: ClusterFacts): LeaderView {
    const { alerts, notifications, stopped, returned } = leaderState;
    const facts = { ...before, alerts, notifications, stopped, returned };
    const view = evaluateCluster(facts, (score) => latestView.judgeGate(score, nowSeconds()));
    const slowdowns = store.jobSpeeds.toReplicate(wallSeconds() - nowSeconds());
    return {
      ...view,
      ...(slowdowns.length > 0 && { slowdowns }),
      ...(leaderState.owners && { owners: leaderState.owners }),
      topology: topology.groups(),
      nodeListRevision: store.agents.revision().number,
    };
  }

  function share(view: LeaderView, at = nowSeconds()): void {
    latestView.adoptOwn(view, at);
    options.publishView?.(view);
  }

  // Tell.

  function recordGate(mesh?: MeshStatus): void {
    const { state, reasons } = store.gate(mesh);
    if (state === gateState) return;
    gateState = state;
    events.add({ name: state === "paused" ? "PIPELINE_PAUSED" : "PIPELINE_RESUMED", data: { reasons } });
  }

  function callListeners(): void {
    for (const listener of listeners) listener();
  }

  return {
    restore: (saved) => {
      restore(saved);
      step();
    },
    applyReport: hearReport,
    onMeshEvent: (event) => {
      // Its peers have given it up, which says nothing of them. The first tick afterwards takes over all members.
      if ((event.type === "member" || event.type === "mass_failure") && events.isWaking()) return;
      hear(event);
      const massFailure = event.type === "mass_failure" ? store.activeMesh().massFailure : null;
      const occurrence = meshEvents.of(event, massFailure);
      if (occurrence !== null) events.add(occurrence);
      if (!needNoStep.has(event.type) && !isRoutineReplication(event)) stepSoon();
    },
    tick: () => {
      const mesh = options.mesh();
      startup.note(mesh.refused.too_many ?? 0, nowSeconds());
      hearMembers(mesh);
      store.agents.tick();
      if (mesh.isLeader && store.isSettled()) topology.keepOnly(orchestrator.agents.has);
      store.recordJobs();
      step(mesh);
      if (!isServer) return;
      const isLeader = mesh.isLeader && !events.isWaking();
      hangs.tick(isLeader);
      if (isLeader) lostJobs.tick();
      void store.latestAttempts.refresh(() => store.ownNodes(), nowSeconds(), wallSeconds());
      // The leader reads them before each decision, and reports a failure.
      if (!isLeader && (leaderState.recovery.requeue?.mode ?? "off") !== "off")
        store.restartDecisions.records.update().catch(() => {});
    },
    changeNotification: (id, next) => {
      leaderState.changeNotification(id, next);
      const { last } = latestView;
      if (role.isLeader && last !== null)
        share({ ...last.view, notifications: leaderState.notifications }, last.at);
      // The step saves it. Calling the listeners here would reenter the sender.
      stepSoon();
    },
    setRecovery: (recovery, occurrences) => {
      leaderState.recovery = recovery;
      for (const event of occurrences) events.add(event);
      const { last } = latestView;
      if (role.isLeader && last !== null) share({ ...last.view, recovery }, last.at);
    },
    setOwnerState: (owners) => {
      leaderState.owners = owners;
      const { last } = latestView;
      if (role.isLeader && last !== null) share({ ...last.view, owners }, last.at);
      stepSoon();
    },
    setUnknownDrains: (isUnknown) => {
      leaderState.isDrainUnknown = isUnknown;
    },
    onDecision: (listener) => {
      listeners.push(listener);
    },
  };
}
