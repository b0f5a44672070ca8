import { composeGpus, composeResources, summarize } from "@ringrift/cluster-monitor";
import { byRoleAndId } from "@ringrift/cluster-monitor/internal";
import type { ClusterState } from "@ringrift/cluster-state/internal";
import {
  adviceState,
  electionOf,
  evaluateCluster,
  mismatchedVoters,
  ownFaults,
  ownMismatch,
  unsavedVotes,
  withoutOwn,
} from "@ringrift/cluster-state/internal";
import {
  findJobArray,
  findPastJobs,
  type PastJobQuery,
  scanPastJobs,
  withCauses,
} from "@ringrift/job-tracker/internal";
import { jobKey } from "@ringrift/jobs";
import { findJob } from "@ringrift/jobs/internal";
import type { MeshStatus } from "@ringrift/mesh";
import { judgeCredentials } from "@ringrift/mesh/internal";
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
  type JobOwner,
  type JobRow,
  type ListedEvent,
  type LiveSummary,
  type NodeHealth,
  type NodeList,
  type PastJobList,
  type ResourceList,
  type Scheduler,
  type StatusCluster,
  type StatusDocument,
  type StatusMember,
} from "@ringrift/protocol";
import {
  arrayIdOf,
  jobText,
  joinGpuFaults,
  type NodeDetail,
  type RevokedNode,
  type ScoreComponent,
} from "@ringrift/protocol/internal";
import { AlertedFaults } from "./alerted-faults.ts";
import { statusFamilies } from "./families.ts";
import { composeFirstRun } from "./first-run/first-run.ts";
import { gpuCsv } from "./gpu-csv.ts";
import { composeHeadline, waitingHeadline } from "./headline.ts";
import { composeJobDetail } from "./job-detail.ts";
import { isSilent } from "./live/live-node.ts";
import { createLiveResponses, type LiveResponses, receiversOf } from "./live/live-responses.ts";
import { composeLiveSummary } from "./live/live-summary.ts";
import { statusMember } from "./mesh-view.ts";
import { type NodeSelection, selectedNodes } from "./node-selection.ts";
import { withPlannedAdvice } from "./past-job-advice.ts";
import { refusedNote } from "./refused-note.ts";
import {
  composeStatus,
  nodesInUse,
  type StatusParts,
  statusCluster,
  statusDaemons,
  statusNode,
  statusPipeline,
} from "./status.ts";

/** What the API, the dashboard and Prometheus read. Each response is composed on request. */
export interface Responses extends LiveResponses {
  /** The part of the status that needs no nodes, so its cost does not depend on their number. */
  cluster(): StatusCluster;
  nodes(selection?: NodeSelection): NodeList["nodes"];
  /** @internal */
  gpuCsv(selection?: NodeSelection): string;
  node(id: string): NodeHealth | null;
  /** @internal The recommended actions for each fault of a node. */
  advice(node: NodeHealth): NodeDetail["advice"];
  summary(): ClusterHealthSummary;
  daemons(): StatusDocument["daemons"];
  pipeline(): StatusDocument["pipeline"];
  status(): StatusDocument;
  /** The dashboard's summary. `jobs` are those that faults may affect. */
  live(scheduler: Scheduler | null, jobs?: readonly JobRow[]): LiveSummary;
  /** Every GPU of the nodes that this process covers. */
  gpus(): GpuList;
  /** The nodes' capacity and utilization. */
  resources(): ResourceList;
  jobs(): JobList;
  /** Finds a job by its ID, name or alias. */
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
  /** Every mesh member, without the size limit of the status. Servers come first, then by name. */
  members(): readonly StatusMember[];
  /** Oldest first. Undefined on agents. */
  revoked(): readonly RevokedNode[] | undefined;
  /** Composed lazily. */
  families(): Iterable<MetricFamily>;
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

/** A process's cluster state, and the responses that are composed from it. */
export interface Overview extends ClusterState, Responses {}

export function createResponses(reader: ClusterState): Responses {
  const { store } = reader;
  const { options } = store;
  const { identity, thresholds, nowSeconds } = options;
  const { isServer, orchestrator, latestView, leaderState, operators, wallSeconds } = store;
  const sortedNodes = (selection?: NodeSelection): readonly NodeHealth[] =>
    selectedNodes(store.ownNodes(), selection).toSorted(byRoleAndId);
  const times = () => ({ nowSeconds: nowSeconds(), wallSeconds: wallSeconds() });
  const alertRows = (): readonly AlertRow[] => (isServer ? store.alertRows() : []);
  const credentials = ({ proof }: MeshStatus): HealthCheckResult | null =>
    judgeCredentials(proof, thresholds, wallSeconds());

  function shownNodes(alerts: readonly AlertRow[], selection?: NodeSelection): readonly NodeHealth[] {
    const alerted = new AlertedFaults(alerts, wallSeconds());
    return sortedNodes(selection).map((node) => alerted.addToNode(node));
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

  /** Why this server may not have found the others yet. Null if it should have. */
  function whyAlone(mesh: MeshStatus): string | null {
    if (options.isWaking?.() === true) return "was paused and is resynchronizing";
    const isStarting = store.isStarting() && ownMismatch(mesh) === null;
    return isStarting ? "is starting and has not synchronized yet" : null;
  }

  /** The cluster's current condition. */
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
    const ownFacts = { identity, mesh, decisionAgeSeconds, agreedFault: operators.fault };
    const own = alone === null ? ownFaults({ ...ownFacts, unsaved: unsaved(mesh) }) : [];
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
    return {
      headline,
      view,
      ownFaults: own,
      alerts,
      firstRun,
      differing: mismatchedVoters(mesh),
      refusedNote: refusedNote(mesh, store),
    };
  }

  function status(): StatusDocument {
    const current = situation();
    return composeStatus({
      ...current,
      identity,
      automation: isServer ? reader.automation() : undefined,
      cluster: cluster(),
      nodes: shownNodes(current.alerts),
      gate: store.gate(),
      thresholds,
      ...times(),
    });
  }

  const { jobs: tracker } = store;
  return {
    cluster,
    nodes: (selection) =>
      shownNodes(alertRows(), selection).map((node) => ({
        ...statusNode(node),
        rack: node.labels.rack,
        ...(node.role === "agent" &&
          node.retired === null && {
            jobs: isSilent(node) ? null : (node.jobs?.map(jobText) ?? null),
            inventory: orchestrator.hardware.inventoryOf(node),
          }),
      })),
    gpuCsv: (selection) => gpuCsv(selectedNodes(store.ownNodes(), selection), orchestrator.hardware),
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
        automation: isServer ? reader.automation() : undefined,
        leaderId,
        quorum,
        election: electionOf(mesh),
        pipeline: statusPipeline(store.gate(), [], thresholds),
        node: (id) => nodes.get(id) ?? null,
        scheduler,
        jobs,
        receivers: receiversOf(options),
        wallSeconds: wallSeconds(),
      });
    },
    gpus: () => composeGpus(store.ownNodes(), times()),
    resources: () =>
      composeResources({
        nodes: sortedNodes(),
        drained: new Set(leaderState.recovery.drains.map(({ node }) => node)),
        running: tracker.snapshot().running(),
        ...times(),
      }),
    jobs: () => tracker.snapshot(sortedNodes()).list(),
    job: (name) => {
      const nodes = sortedNodes();
      const snapshot = tracker.snapshot(nodes);
      const running = snapshot.running();
      const row = findJob(snapshot.list(running).jobs, running, name);
      if (row === undefined) return null;
      const key = jobKey(row, row.nodes[0]?.node ?? "");
      const job = running.get(key);
      return composeJobDetail({
        row,
        job,
        nodes,
        alerts: alertRows(),
        loaderShares: tracker.speeds.loaderShares(key, job?.run.ranks ?? []),
        points: tracker.curves.points(key),
        checkpoints: tracker.curves.checkpoints(key),
        ...times(),
      });
    },
    pastJobs: async (query = {}) => {
      const timestamp = wallSeconds();
      const snapshot = tracker.snapshot();
      const { records, ...found } = await findPastJobs(tracker.history, query, snapshot.isOpen, timestamp);
      const running = (): JobList["jobs"] => {
        // Composing all jobs is expensive in a large cluster.
        const isTask = (job: JobOwner): boolean => arrayIdOf(job) === query.name;
        const nodes = store.ownNodes().filter(({ jobs, runs }) => [...(jobs ?? []), ...runs].some(isTask));
        return snapshot.list(snapshot.running(isTask), nodes).jobs;
      };
      const array = await findJobArray(tracker.history, query, running, timestamp);
      const jobs = await withPlannedAdvice(store, records, query);
      return { schema: "ringrift.past-jobs/1", jobs, ...found, ...(array && { array }), timestamp };
    },
    scanPastJobs: (period, visit) => scanPastJobs(tracker.history, period, tracker.snapshot().isOpen, visit),
    withCauses: (events) => withCauses(tracker.history, events),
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
        isServer ? tracker.snapshot().running().values() : [],
        nowSeconds(),
        (node) => orchestrator.hardware.inventoryOf(node),
      );
    },
  };
}
