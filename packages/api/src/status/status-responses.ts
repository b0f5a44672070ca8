import { byRoleAndId, schedulerOf } from "@ringrift/cluster-monitor/internal";
import { type ClusterState, mismatchedVoters } from "@ringrift/cluster-state/internal";
import type { MeshStatus } from "@ringrift/mesh";
import { judgeCredentials } from "@ringrift/mesh/internal";
import type { MetricFamily } from "@ringrift/metrics";
import {
  faultCatalog,
  type HealthCheckResult,
  type NodeHealth,
  type StatusCluster,
  type StatusDocument,
  type StatusMember,
} from "@ringrift/protocol";
import { type RevokedNode, statusSchemaName } from "@ringrift/protocol/internal";
import { withAlertedFaults } from "../alerted-faults.ts";
import { statusFamilies } from "../metrics/families.ts";
import { statusMember } from "./mesh-view.ts";
import { refusedNote } from "./refused-note.ts";
import { composeSituation, diskProblems } from "./situation.ts";
import {
  missingServerReasons,
  nodesInUse,
  round,
  statusCluster,
  statusDaemons,
  statusNode,
  statusPipeline,
} from "./status.ts";

export interface StatusResponses {
  status(): StatusDocument;
  /** The part of the status that needs no node reports. */
  cluster(): StatusCluster;
  daemons(): StatusDocument["daemons"];
  pipeline(): StatusDocument["pipeline"];
  /** Every mesh member, without the size limit of the status. Servers come first, then by name. */
  members(): readonly StatusMember[];
  /** Oldest first. Undefined on agents. */
  revoked(): readonly RevokedNode[] | undefined;
  /** Composed lazily. */
  families(): Iterable<MetricFamily>;
}

export function createStatusResponses({
  store,
  automation,
}: Pick<ClusterState, "store" | "automation">): StatusResponses {
  const { options, isServer, orchestrator, leaderState, operators, nowSeconds, wallSeconds } = store;
  const { identity, thresholds } = options;
  const credentials = ({ proof }: MeshStatus): HealthCheckResult | null =>
    judgeCredentials(proof, thresholds, wallSeconds());
  const reporting = (matches: Parameters<typeof store.nodesReporting>[0]): readonly NodeHealth[] =>
    nodesInUse(store.nodesReporting(matches), identity.id);

  function cluster(all: MeshStatus): StatusCluster {
    const mesh = store.activeMesh(all);
    const ofDisks = diskProblems(store, mesh).map(
      (text) => `${text}. ${faultCatalog.server_cannot_save.action}`,
    );
    return statusCluster(identity, { ...mesh, warnings: [...ofDisks, ...mesh.warnings] }, credentials(mesh));
  }

  function status(mesh: MeshStatus, reported: readonly NodeHealth[]): StatusDocument {
    const { headline, view, ownFaults, alerts, firstRun } = composeSituation(store, mesh);
    const nodes = withAlertedFaults(reported, alerts, wallSeconds());
    const inUse = nodesInUse(nodes, identity.id);
    const clusterStatus = cluster(mesh);
    const refused = refusedNote(mesh, store);
    return {
      schema: statusSchemaName,
      node: {
        id: identity.id,
        role: identity.role,
        version: identity.version,
        uptimeSeconds: round(nowSeconds() - identity.startedAtSeconds),
      },
      headline,
      ...view.score,
      reasons: [...missingServerReasons(clusterStatus, mismatchedVoters(mesh)), ...view.score.reasons],
      faults: [...ownFaults, ...view.faults],
      counts: view.counts,
      cluster: clusterStatus,
      nodes: nodes.map(statusNode),
      daemons: statusDaemons(inUse),
      pipeline: statusPipeline(store.gate(), inUse, thresholds),
      alerts,
      drains: [...(view.recovery?.drains ?? [])],
      repairs: view.recovery?.repairs?.filter(({ state }) => state === "running"),
      automation: isServer ? automation() : undefined,
      remedies: view.recovery?.remedies,
      scheduler: schedulerOf(nodes),
      schedulable: view.recovery?.schedulable,
      ...(firstRun && { firstRun }),
      ...(refused && { refusedNote: refused }),
      timestamp: wallSeconds(),
    };
  }

  return {
    status: () => status(options.mesh(), store.nodes()),
    cluster: () => cluster(options.mesh()),
    daemons: () => statusDaemons(reporting(({ daemons }) => daemons.length > 0)),
    pipeline: () =>
      statusPipeline(
        store.gate(),
        reporting(({ stages }) => stages.length > 0),
        thresholds,
      ),
    members: () =>
      options
        .mesh()
        .members.map((member) => ({ ...statusMember(member), retired: orchestrator.retirement(member.id) }))
        .sort(byRoleAndId),
    revoked: () =>
      isServer
        ? [...(operators.decisions.revocations ?? [])].flatMap(([id, { at, credential, isBlocked }]) =>
            isBlocked ? { id, at, credential } : [],
          )
        : undefined,
    families: () => {
      const [all, nodes] = [options.mesh(), store.nodes()];
      const mesh = store.activeMesh(all);
      const { staleReports, nodesPastBound, nodesReplaced, checksPastBound } = orchestrator.dropped();
      return statusFamilies(
        status(all, nodes),
        mesh,
        credentials(mesh),
        nodes,
        {
          ...mesh.dropped,
          stale_report: staleReports,
          node_past_bound: nodesPastBound,
          node_replaced: nodesReplaced,
          check_past_bound: checksPastBound,
          notification_past_bound: leaderState.droppedNotifications,
          rule_fault_past_bound: orchestrator.rules.dropped,
        },
        isServer
          ? store.jobs
              .snapshot()
              .all()
              .map(([, job]) => job)
          : [],
        nowSeconds(),
        (node) => orchestrator.hardware.inventoryOf(node),
      );
    },
  };
}
