import { decisionEvents } from "@ringrift/decisions/internal";
import type { AgreedView, MeshEvent, MeshStatus } from "@ringrift/mesh";
import type { NodeReport } from "@ringrift/protocol";
import { maskReport, maskView } from "@ringrift/protocol/internal";
import type { ClusterStore } from "./cluster-store.ts";
import { type DatedView, offlineNodes, statesOf } from "./dated-view.ts";
import { isServerExcluded, serverMembership } from "./listed-servers.ts";
import { savedView } from "./saved-overview.ts";
import type { SavedOverview } from "./saved-overview-schema.ts";

interface StateUpdates {
  applyEvent(event: MeshEvent): void;
  applyMembers(mesh: MeshStatus): void;
  /** @returns Whether the report calls for an evaluation. */
  applyReport(nodeId: string, report: NodeReport): boolean;
  restore(saved: SavedOverview): void;
}

/** Applies mesh events and the saved state to the store, on the leader and on followers alike. */
export function createStateUpdates(store: ClusterStore): StateUpdates {
  const { options, orchestrator, latestView, leaderState, operators, events, wallSeconds } = store;
  const { identity, nowSeconds } = options;
  const { topology } = orchestrator;
  let isExcluded = false;
  let hasFollowed = false;

  function restore(saved: SavedOverview): void {
    const decided = savedView(saved);
    const revision = saved.nodeListRevision ?? { origin: "", number: 0 };
    const newerBy = revision.number - store.agents.revision().number;
    // Another leader's node list and view supersede the saved ones.
    if (!hasFollowed || newerBy >= 0) orchestrator.restoreNodes(saved.nodes, statesOf(decided?.view));
    if (hasFollowed) return;
    orchestrator.boots.restore(saved.boots ?? []);
    if (newerBy > 0) store.agents.remove([], revision);
    if (decided === null) return;
    if (latestView.last === null) applyView(decided);
    else {
      leaderState.merge(maskView(decided.view, options.jobErrors));
      topology.adopt([...(decided.view.topology ?? []), ...topology.groups()]);
    }
  }

  function applyView({ view: received, at }: DatedView): void {
    // An old saved view has no topology. The last known one is then kept.
    if (received.topology !== undefined) topology.adopt(received.topology);
    const view = { ...maskView(received, options.jobErrors), topology: topology.groups() };
    latestView.adopt({ view, at });
    leaderState.adopt({ view, at });
    store.jobs.speeds.adopt(view.slowdowns ?? [], wallSeconds() - nowSeconds());
    // An outdated view may list nodes that have been forgotten since.
    if ((view.nodeListRevision ?? Number.POSITIVE_INFINITY) >= store.agents.revision().number)
      orchestrator.restoreNodes(offlineNodes({ view, at }), statesOf(view));
    if (store.isServer) orchestrator.restoreDifferences(view.nodes, at);
  }

  function applyMembers(mesh: MeshStatus): void {
    isExcluded = isServerExcluded(mesh);
    // Agents connect only to the listed servers that accept them.
    if (isExcluded) store.startup.restart(nowSeconds());
    const membership = serverMembership(mesh, identity.id);
    orchestrator.applyServers(membership);
    const members = membership.members.filter((member) => store.isOwn(member));
    if (!events.isWaking()) orchestrator.applyMembers(members, nowSeconds(), store.isSettled());
  }

  function applyDecisions(next: AgreedView): void {
    const { confirmed: wasConfirmed, decisions: before } = operators;
    if (!operators.take(next)) return;
    const { decisions } = operators;
    if (wasConfirmed)
      for (const event of decisionEvents(before, decisions, leaderState.alerts, wallSeconds()))
        events.add(event);
    orchestrator.setRetired(decisions.retired, wasConfirmed ? null : identity.startedAtSeconds);
    options.publishRetired?.(decisions.retired);
  }

  /** Servers send a full report every second, which must not cause extra evaluations. */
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

  function applyReport(nodeId: string, report: NodeReport): boolean {
    const isRepeated = isHealthyServerAgain(nodeId, report);
    store.jobs.lostJobs.beforeReport(nodeId, report);
    orchestrator.applyReport(nodeId, maskReport(report, options.jobErrors), nowSeconds());
    // A delta holds only what changed, and most of that affects no decision.
    const { full, state, faults, circuits } = report;
    return !isRepeated && (full || [state, faults, circuits].some((part) => part !== undefined));
  }

  function applyEvent(event: MeshEvent): void {
    switch (event.type) {
      case "view":
        hasFollowed = true;
        applyView({ view: event.view, at: nowSeconds() });
        orchestrator.boots.followLeader(event.view, nowSeconds());
        events.pending.onLeaderView(wallSeconds());
        break;
      case "retired":
        orchestrator.setRetired(new Map(event.retired === null ? [] : [[identity.id, event.retired]]), null);
        break;
      case "member":
        if (store.isOwn(event.member)) orchestrator.applyMember(event.member, nowSeconds());
        break;
      case "servers":
        applyMembers(options.mesh());
        break;
      case "refused":
        // An excluded server would advise giving the agents its own wrong settings.
        if (!isExcluded) orchestrator.applyRefusal(event.refusal, nowSeconds());
        break;
      case "blocked":
        orchestrator.refused.block(event.address, nowSeconds());
        break;
      case "connected":
        orchestrator.refused.connect(event.nodeId, nowSeconds());
        break;
      case "agreed":
        applyDecisions(event.agreed);
        break;
      case "leader":
        events.setRole(options.mesh());
        break;
      default:
    }
  }

  return { applyEvent, applyMembers, applyReport, restore };
}
