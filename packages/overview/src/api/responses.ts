import { byRoleAndId, composeGpus, composeResources, summarize } from "@ringrift/cluster-monitor";
import { jobKey } from "@ringrift/jobs";
import { findJob } from "@ringrift/jobs/internal";
import { judgeCredentials, type MeshStatus } from "@ringrift/mesh";
import type { MetricFamily } from "@ringrift/metrics";
import { planAdvice } from "@ringrift/presentation/internal";
import {
  type AlertRow,
  type ClusterHealthSummary,
  type ClusterScore,
  faultCatalog,
  type GpuList,
  type HealthCheckResult,
  type JobDetail,
  type JobList,
  type JobRow,
  joinGpuFaults,
  type ListedEvent,
  type LiveSummary,
  type NodeDetail,
  type NodeHealth,
  type PastJobList,
  pastJobListSchemaName,
  type RecoveryMemory,
  type ResourceList,
  type Scheduler,
  type ScoreComponent,
  type StatusCluster,
  type StatusDocument,
  type StatusMember,
} from "@ringrift/protocol";
import type { RevokedNode } from "@ringrift/protocol/internal";
import { arrayIdOf } from "@ringrift/protocol/internal";
import { withCauses } from "../job-history/event-causes.ts";
import { findJobArray, findPastJobs, type PastJobQuery, scanPastJobs } from "../job-history/job-history.ts";
import { openAttempts } from "../job-history/open-attempt.ts";
import { evaluateCluster } from "../leader/compose-view.ts";
import type { OverviewOptions } from "../options.ts";
import type { ClusterStore } from "../state/cluster-store.ts";
import { electionOf } from "../state/election.ts";
import { differingVoters, ownDifference } from "../state/listed-servers.ts";
import { adviceState } from "./advice-state.ts";
import { AlertedFaults } from "./alerted-faults.ts";
import { statusFamilies } from "./families.ts";
import { composeFirstRun } from "./first-run/first-run.ts";
import { composeHeadline, waitingHeadline } from "./headline.ts";
import { composeJobDetail } from "./job-detail.ts";
import { createLiveResponses, type LiveResponses, receiversOf } from "./live/live-responses.ts";
import { composeLiveSummary } from "./live/live-summary.ts";
import { statusMember } from "./mesh-view.ts";
import { ownFaults, unsavedVotes, withoutOwn } from "./own-faults.ts";
import { withPlannedAdvice } from "./past-job-advice.ts";
import { refusedNote } from "./refused-note.ts";
import {
  composeStatus,
  nodesInUse,
  type StatusParts,
  statusCluster,
  statusDaemons,
  statusNodes,
  statusPipeline,
} from "./status.ts";

/** What screens, programs and Prometheus read. Each answer is composed when it is asked for. */
export interface Responses extends LiveResponses {
  /**
   * The alerts with the decisions of operators; null while a server that has just started has not
   * received the current ones.
   */
  alerts(): readonly AlertRow[] | null;
  /** The part of the status that needs no node: it costs little however many there are. */
  cluster(): StatusCluster;
  nodes(): StatusDocument["nodes"];
  node(id: string): NodeHealth | null;
  /** @internal The recommended actions for each fault of a node. */
  advice(node: NodeHealth): NodeDetail["advice"];
  /** What is known of drained nodes. */
  recovery(): RecoveryMemory;
  summary(): ClusterHealthSummary;
  daemons(): StatusDocument["daemons"];
  pipeline(): StatusDocument["pipeline"];
  status(): StatusDocument;
  /** The first screen of the page; `scheduler` is who gives work to the nodes, and `jobs` are those that faults may hit. */
  live(scheduler: Scheduler | null, jobs?: readonly JobRow[]): LiveSummary;
  /** Every GPU of the nodes that this process answers for. */
  gpus(): GpuList;
  /** What the nodes have to offer, and how much of it is used. */
  resources(): ResourceList;
  /** Whose work is on them. */
  jobs(): JobList;
  /** One of them by its id, its name or as people call it; null where there is none. */
  job(name: string): JobDetail | null;
  /** The attempts that ended in the last 30 days. */
  pastJobs(query?: PastJobQuery): Promise<PastJobList>;
  /** For RingRift's servers only; it can change in any version. Returns whether it has visited every attempt. */
  scanPastJobs(
    period: Readonly<Record<"since" | "until", number>>,
    visit: (job: PastJobList["jobs"][number]) => void,
  ): Promise<boolean>;
  /** For RingRift's routes only. Adds the `cause` of each failed job. */
  withCauses(events: readonly ListedEvent[]): Promise<readonly ListedEvent[]>;
  /** Every member that the mesh knows, not cut to what fits in a status; servers first, by name. */
  members(): readonly StatusMember[];
  /** Oldest first. Undefined on agents. */
  revoked(): readonly RevokedNode[] | undefined;
  /** Composed one after the other, as they are asked for. */
  families(): Iterable<MetricFamily>;
}

const unknown: ScoreComponent = {
  score: null,
  weight: 0,
  known: false,
  detail: "no quorum",
};
const unknownScore: ClusterScore = {
  score: null,
  level: "UNKNOWN",
  partial: true,
  reasons: [],
  components: { nodeAvailability: unknown, circuitHealth: unknown, errorRate: unknown, recovery: unknown },
};

/** A server that is mismatched, or is the only one without etcd, keeps receiving the leader's view. */
function isWithoutQuorum(mesh: MeshStatus): boolean {
  return !mesh.quorum.held && ownDifference(mesh) === null && electionOf(mesh).problem?.peerLeaderId === null;
}

function quorumLossText({ elector }: MeshStatus): string {
  return elector?.kind === "etcd" ? "cannot use etcd" : "cannot reach a quorum";
}

export function createResponses(options: OverviewOptions, store: ClusterStore): Responses {
  const { identity, thresholds, nowSeconds } = options;
  const { isServer, orchestrator, latestView, leaderState, operators, wallSeconds } = store;
  const sortedNodes = (): readonly NodeHealth[] => [...store.ownNodes()].sort(byRoleAndId);
  const alertRows = (): readonly AlertRow[] => (isServer ? store.alertRows() : []);
  const credentials = ({ proof }: MeshStatus): HealthCheckResult | null =>
    judgeCredentials(proof, thresholds, wallSeconds());

  function shownNodes(alerts = alertRows()): readonly NodeHealth[] {
    const alerted = new AlertedFaults(alerts, wallSeconds());
    return sortedNodes().map((node) => alerted.addToNode(node));
  }

  function cluster(): StatusCluster {
    const mesh = store.activeMesh();
    const ofDisks = unsaved(mesh).map((text) => `${text}. ${faultCatalog.server_cannot_save.action}`);
    return statusCluster(identity, { ...mesh, warnings: [...ofDisks, ...mesh.warnings] }, credentials(mesh));
  }

  function unsaved({ members }: MeshStatus): string[] {
    const servers = members.filter(({ role }) => role === "server").sort(byRoleAndId);
    return unsavedVotes(servers.flatMap(({ id }) => orchestrator.getNodeHealth(id) ?? []));
  }

  /** Why this server has not found the others yet, which says nothing of them; null where it should have. */
  function whyAlone(mesh: MeshStatus): string | null {
    if (options.isWaking?.() === true) return "was paused and is resynchronizing";
    const isStarting = store.isStarting() && ownDifference(mesh) === null;
    return isStarting ? "is starting and has not synchronized yet" : null;
  }

  /** Alerts that an earlier run saved may be outdated, unless this server leads and continues from them. */
  function awaitsAlerts(): boolean {
    if (!store.isStarting()) return false;
    const { last } = latestView;
    return last === null || (last.at === options.saved?.decided?.at && !store.role.isLeader);
  }

  /** What there is to say of the cluster at this moment. */
  function situation(): Pick<
    StatusParts,
    "headline" | "view" | "ownFaults" | "alerts" | "firstRun" | "differing" | "refusedNote"
  > {
    const mesh = options.mesh();
    const fresh = latestView.fresh(nowSeconds());
    // Without a quorum the last score does not count. Most quorums are back within seconds, as in
    // an upgrade.
    const isCut = fresh !== null && isWithoutQuorum(mesh);
    const alone = fresh === null ? whyAlone(mesh) : null;
    const decisionAgeSeconds = latestView.last === null ? null : nowSeconds() - latestView.last.at;
    const own =
      alone !== null
        ? []
        : ownFaults({
            identity,
            mesh,
            decisionAgeSeconds,
            agreedFault: operators.fault,
            unsaved: unsaved(mesh),
          });
    const alerts = alertRows();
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
                .ownNodes()
                .flatMap(({ runs }) => runs ?? [])
                .find((run) => run.kind === kind && run.id === id),
            wallSeconds: wallSeconds(),
          })
        : waitingHeadline(`${identity.id} ${waiting}`);
    // Most clusters have GPUs, and their thousands of nodes are not looked at.
    const firstRun =
      isServer && view.counts.gpus === 0
        ? composeFirstRun({
            headline,
            nodes: store.ownNodes(),
            ownHost: options.ownHost?.() ?? { address: null, joinOptions: null },
            hasReceivers: receiversOf(options) !== "none",
          })
        : undefined;
    return {
      headline,
      view,
      ownFaults: own,
      alerts,
      firstRun,
      differing: differingVoters(mesh),
      refusedNote: refusedNote(mesh, store),
    };
  }

  function status(): StatusDocument {
    const current = situation();
    return composeStatus({
      ...current,
      identity,
      automation: options.automation?.(),
      cluster: cluster(),
      nodes: shownNodes(current.alerts),
      gate: store.gate(),
      thresholds,
      nowSeconds: nowSeconds(),
      wallSeconds: wallSeconds(),
    });
  }

  const { jobHistory } = store;
  return {
    alerts: () => (awaitsAlerts() ? null : alertRows()),
    cluster,
    nodes: () => statusNodes(shownNodes()),
    node: (id) => {
      const node = store.ownNodes().find((each) => each.id === id);
      if (node === undefined) return null;
      const aheadSeconds = wallSeconds() - nowSeconds();
      const checks = node.checks.map((check) => ({ ...check, observedAt: check.observedAt + aheadSeconds }));
      return new AlertedFaults(alertRows(), wallSeconds()).addToNode({ ...node, checks });
    },
    advice: (node) => {
      const state = adviceState(store, alertRows());
      return joinGpuFaults(node.faults, node.gpus?.length ?? null).map((fault) => ({
        kind: fault.kind,
        subject: fault.subject,
        steps: planAdvice(fault, [node.id], state),
      }));
    },
    recovery: () => leaderState.recovery,
    summary: () => summarize(store.ownNodes()),
    daemons: () => statusDaemons(nodesInUse(sortedNodes(), identity.id)),
    pipeline: () => statusPipeline(store.gate(), nodesInUse(sortedNodes(), identity.id), thresholds),
    status,
    ...createLiveResponses(options, store),
    live: (scheduler, jobs = []) => {
      const mesh = options.mesh();
      const { leaderId, quorum } = mesh;
      const nodes = new Map(orchestrator.getNodes().map((node) => [node.id, node]));
      return composeLiveSummary({
        ...situation(),
        identity,
        automation: options.automation?.(),
        leaderId,
        quorum,
        election: electionOf(mesh).summary,
        pipeline: statusPipeline(store.gate(), [], thresholds),
        node: (id) => nodes.get(id) ?? null,
        scheduler,
        jobs,
        receivers: receiversOf(options),
        wallSeconds: wallSeconds(),
      });
    },
    gpus: () => composeGpus(store.ownNodes(), { nowSeconds: nowSeconds(), wallSeconds: wallSeconds() }),
    resources: () =>
      composeResources({
        nodes: sortedNodes(),
        drained: new Set(leaderState.recovery.drains.map(({ node }) => node)),
        running: store.runningJobs(),
        nowSeconds: nowSeconds(),
        wallSeconds: wallSeconds(),
      }),
    jobs: () => store.jobList(sortedNodes()),
    job: (name) => {
      const nodes = sortedNodes();
      const running = store.runningJobs(nodes);
      const { jobs } = store.jobList(nodes, running);
      const row = findJob(jobs, running, name);
      if (row === undefined) return null;
      const key = jobKey(row, row.nodes[0]?.node ?? "");
      const job = running.get(key);
      return composeJobDetail({
        row,
        job: job && store.restartDecisions.addTo(job),
        nodes,
        alerts: alertRows(),
        loaderShares: store.jobSpeeds.loaderShares(key, job?.run.ranks ?? []),
        points: store.jobCurves.points(key),
        checkpoints: store.jobCurves.checkpoints(key),
        nowSeconds: nowSeconds(),
        wallSeconds: wallSeconds(),
      });
    },
    pastJobs: async (query = {}) => {
      const timestamp = wallSeconds();
      const isOpen = openAttempts(store.ownNodes(), timestamp - nowSeconds());
      const found = await findPastJobs(jobHistory, query, isOpen, timestamp);
      const running = (): JobList["jobs"] => {
        // Composing all jobs is expensive in a large cluster.
        const nodes = store
          .ownNodes()
          .filter(({ jobs, runs }) =>
            [...(jobs ?? []), ...runs].some((job) => arrayIdOf(job) === query.name),
          );
        return store.jobList(nodes).jobs;
      };
      const array = await findJobArray(jobHistory, query, running, timestamp);
      const jobs = await withPlannedAdvice(store, found.jobs, query);
      return { schema: pastJobListSchemaName, ...found, jobs, ...(array && { array }), timestamp };
    },
    scanPastJobs: (period, visit) =>
      scanPastJobs(jobHistory, period, openAttempts(store.ownNodes(), wallSeconds() - nowSeconds()), visit),
    withCauses: (events) => withCauses(jobHistory, events),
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
      const mesh = store.activeMesh();
      const { staleReports, nodesPastBound, nodesReplaced, checksPastBound } = orchestrator.dropped();
      return statusFamilies(
        status(),
        mesh,
        credentials(mesh),
        store.ownNodes(),
        {
          ...mesh.dropped,
          stale_report: staleReports,
          node_past_bound: nodesPastBound,
          node_replaced: nodesReplaced,
          check_past_bound: checksPastBound,
          notification_past_bound: leaderState.droppedNotifications,
          rule_fault_past_bound: orchestrator.rules.dropped,
        },
        isServer ? store.runningJobs().values() : [],
        nowSeconds(),
      );
    },
  };
}
