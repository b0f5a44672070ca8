import { byRoleAndId } from "@ringrift/cluster-monitor/internal";
import {
  adviceState,
  type ClusterStore,
  electionOf,
  evaluateCluster,
  ownFaults,
  ownMismatch,
  unsavedVotes,
  withoutOwn,
} from "@ringrift/cluster-state/internal";
import type { MeshStatus } from "@ringrift/mesh";
import type { AlertRow, ClusterScore, LeaderView, OpenFault } from "@ringrift/protocol";
import type { FirstRun, ScoreComponent, StatusHeadline } from "@ringrift/protocol/internal";
import { AlertedFaults } from "../alerted-faults.ts";
import { composeFirstRun } from "../first-run/first-run.ts";
import { receiversOf } from "../live/alert-impact.ts";
import { composeHeadline, waitingHeadline } from "./headline.ts";

/** The cluster's current condition, which the status and the dashboard share. */
export interface Situation {
  readonly headline: StatusHeadline;
  readonly view: LeaderView;
  /** Faults in this process's own connection to the cluster. */
  readonly ownFaults: readonly OpenFault[];
  readonly alerts: readonly AlertRow[];
  readonly firstRun: FirstRun | undefined;
}

const unknown: ScoreComponent = { score: null, weight: 0, known: false, detail: "no quorum" };
const unknownScore: ClusterScore = {
  score: null,
  level: "UNKNOWN",
  partial: true,
  reasons: [],
  components: { nodeAvailability: unknown, circuitHealth: unknown, errorRate: unknown, recovery: unknown },
};

/** A server that is mismatched, or is the only one without etcd, keeps receiving the leader's view. */
function isWithoutQuorum(mesh: MeshStatus): boolean {
  return !mesh.quorum.held && ownMismatch(mesh) === null && electionOf(mesh).problem?.peerLeaderId === null;
}

function quorumLossText({ elector }: MeshStatus): string {
  return elector?.kind === "etcd" ? "cannot use etcd" : "cannot reach a quorum";
}

/** For each server that cannot vote because of its disk, the reason. */
export function diskProblems({ orchestrator }: ClusterStore, { members }: MeshStatus): string[] {
  const servers = members.filter(({ role }) => role === "server").sort(byRoleAndId);
  return unsavedVotes(servers.flatMap(({ id }) => orchestrator.getNodeHealth(id) ?? []));
}

/** Why this server may not have found the others yet. Null if it should have. */
function isolationReason(store: ClusterStore, mesh: MeshStatus): string | null {
  if (store.options.isWaking?.() === true) return "was paused and is resynchronizing";
  const isStarting = store.isStarting() && ownMismatch(mesh) === null;
  return isStarting ? "is starting and has not synchronized yet" : null;
}

export function composeSituation(store: ClusterStore, mesh: MeshStatus): Situation {
  const { options, isServer, latestView, operators, orchestrator, nowSeconds, wallSeconds } = store;
  const { identity } = options;
  const fresh = latestView.fresh(nowSeconds());
  // The last score is invalid without a quorum, which usually returns within seconds, as during an upgrade.
  const isCut = fresh !== null && isWithoutQuorum(mesh);
  const alone = fresh === null ? isolationReason(store, mesh) : null;
  const decisionAgeSeconds = latestView.last === null ? null : nowSeconds() - latestView.last.at;
  const ownFacts = { identity, mesh, decisionAgeSeconds, agreedFault: operators.fault };
  const own = alone === null ? ownFaults({ ...ownFacts, unsaved: diskProblems(store, mesh) }) : [];
  const alerts = store.listedAlerts();
  const decided = isCut
    ? { ...fresh, score: unknownScore }
    : (fresh ?? evaluateCluster(store.facts(mesh), () => latestView.gateDecision));
  const view = withoutOwn(new AlertedFaults(alerts, wallSeconds()).addToView(decided), own);
  const waiting = isCut ? quorumLossText(mesh) : alone;
  const headline =
    waiting === null
      ? composeHeadline({
          view,
          ownFaults: own,
          alerts,
          cluster: () => adviceState(store, alerts),
          jobOwner: ({ kind, id }) =>
            store
              .nodes(orchestrator.jobs.get(id)?.nodes ?? [])
              .flatMap(({ runs }) => runs ?? [])
              .find((run) => run.kind === kind && run.id === id),
          wallSeconds: wallSeconds(),
        })
      : waitingHeadline(`${identity.id} ${waiting}`);
  // This avoids reading the nodes of a large cluster.
  const firstRun =
    isServer && view.counts.gpus === 0
      ? composeFirstRun({
          headline,
          nodes: store.ownNodes(),
          ownHost: options.ownHost?.() ?? { address: null, joinOptions: null },
          hasReceivers: receiversOf(options) !== "none",
        })
      : undefined;
  return { headline, view, ownFaults: own, alerts, firstRun };
}
