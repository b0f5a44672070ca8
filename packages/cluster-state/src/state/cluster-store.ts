import { alertRows } from "@ringrift/alerts/internal";
import { summarize } from "@ringrift/cluster-monitor";
import { JobTracker, jobProjection } from "@ringrift/job-tracker/internal";
import type { MeshStatus } from "@ringrift/mesh";
import { HealthCheckOrchestrator } from "@ringrift/node-state/internal";
import type {
  Alert,
  AlertRow,
  ClusterHealthSummary,
  EventOccurrence,
  NodeFacts,
  NodeHealth,
  OpenFault,
  ThresholdValues,
} from "@ringrift/protocol";
import type { OverviewOptions } from "../options.ts";
import { activeMesh } from "./active-mesh.ts";
import { AgentTable } from "./agent-table.ts";
import { ClusterEvents } from "./cluster-events.ts";
import { fillFromView, viewAt } from "./dated-view.ts";
import { type CurrentGate, gateNow, LatestView } from "./latest-view.ts";
import { LeaderState } from "./leader-state.ts";
import { isServerExcluded } from "./listed-servers.ts";
import { memoize } from "./memoize.ts";
import { NodeIndex } from "./node-index.ts";
import { ReplicatedDecisions } from "./replicated-decisions.ts";
import { StartupPeriod } from "./startup-period.ts";

/** The input of one evaluation. */
export interface ClusterFacts
  extends Readonly<Pick<LeaderState, "alerts" | "notifications" | "stopped" | "returned" | "recovery">> {
  readonly nodes: readonly NodeHealth[];
  /** Without the retired members. */
  readonly mesh: MeshStatus;
  /** The configured number of agents, or 0. */
  readonly expectedNodes: number;
  /** The faults of jobs and of the server's own features, such as a receiver that rejects notifications. */
  readonly moreFaults: readonly OpenFault[];
  /** Agents that have just shut down cleanly, and how many of them were available. */
  readonly justLeft: { readonly online: number; readonly total: number };
  /** False while agents may still be connecting for the first time. */
  readonly isSettled: boolean;
  /** False for an agent, a single server, and a server that is excluded or still starting. */
  readonly isQuorumNeeded: boolean;
  readonly thresholds: ThresholdValues;
  /** The overrides from the user's rules. */
  readonly rules?: Pick<HealthCheckOrchestrator["rules"], "changed">;
}

/** A server that has just started needs a moment to find the others. */
const startingSeconds = 15;

/** This process's state of the cluster. Mesh events and evaluations change it, and the API reads it. */
export class ClusterStore {
  readonly isServer: boolean;
  readonly orchestrator: HealthCheckOrchestrator;
  readonly agents: AgentTable;
  readonly jobs: JobTracker;
  readonly latestView: LatestView;
  readonly leaderState: LeaderState = new LeaderState();
  readonly operators: ReplicatedDecisions = new ReplicatedDecisions();
  readonly startup: StartupPeriod;
  readonly events: ClusterEvents;
  readonly nowSeconds: () => number;
  readonly wallSeconds: () => number;
  readonly faultSources: (() => readonly OpenFault[])[] = [];
  readonly options: OverviewOptions;
  readonly #index = memoize((_revision: number) => new NodeIndex(this.ownNodes()));
  #summary: ClusterHealthSummary | null = null;

  constructor(options: OverviewOptions) {
    const { identity, thresholds, eventLog, nowSeconds, wallSeconds = nowSeconds } = options;
    const { leaderState, operators } = this;
    this.options = options;
    this.nowSeconds = nowSeconds;
    this.wallSeconds = wallSeconds;
    this.events = new ClusterEvents(options);
    this.isServer = identity.role === "server";
    const emit = (event: EventOccurrence): void => {
      this.events.add(event);
      this.jobs.lostJobs.onEvent(event);
    };
    const orchestrator = new HealthCheckOrchestrator({
      thresholds,
      emit,
      isInPod: options.ownHost?.().isInPod ?? false,
      repairOf: (node) => leaderState.repairOf(node),
      isInMaintenance: (node) => leaderState.isInMaintenance(node),
      isHostReachable: (node) => options.isHostReachable?.(node) ?? leaderState.isAgentStopped(node),
      heldFaultsOf: (node) => leaderState.heldAlertsOf(node),
      drainedGpusOf: (node) => leaderState.drainedGpusOf(node),
      jobFaultsOf: (node) => leaderState.jobFaultsOf(node, wallSeconds),
      wasRebootOrdered: (node, boot) => leaderState.wasRebootOrdered(node, boot),
    });
    this.orchestrator = orchestrator;
    this.agents = new AgentTable({
      orchestrator,
      emit,
      nowSeconds,
      revision: options.saved?.nodeListRevision,
    });
    this.latestView = new LatestView(thresholds);
    this.startup = new StartupPeriod(identity.startedAtSeconds);
    this.jobs = new JobTracker({
      ...{ isServer: this.isServer, orchestrator, eventLog, nowSeconds, wallSeconds, emit },
      projection: jobProjection(identity.version, options.jobErrors),
      index: options.jobIndex,
      speedWindowSeconds: thresholds.JOB_SPEED_WINDOW_SECONDS,
      nodes: {
        all: () => this.ownNodes(),
        reports: () => orchestrator.reports(),
        get: (id) => this.node(id),
        ofJobs: (ids) =>
          this.nodes(this.index().sorted(ids.flatMap((id) => orchestrator.jobs.get(id)?.nodes ?? []))),
      },
      slurmReading: () => leaderState.recovery.readings?.find(({ scheduler }) => scheduler === "slurm"),
      requeueMode: () => leaderState.recovery.requeue?.mode,
      requeueIntents: () => operators.decisions.requeues ?? [],
    });
  }

  /** A server covers every node, and an agent only its own host. */
  isOwn({ id }: { readonly id: string }): boolean {
    return this.isServer || id === this.options.identity.id;
  }

  /** False while agents may still be connecting to this server for the first time. */
  isSettled(): boolean {
    return !this.isServer || this.startup.isSettled(this.nowSeconds());
  }

  /** Whether this server may not have found the others yet. */
  isStarting(): boolean {
    return this.isServer && this.nowSeconds() - this.options.identity.startedAtSeconds < startingSeconds;
  }

  /** The mesh without the retired members. */
  activeMesh(mesh: MeshStatus = this.options.mesh()): MeshStatus {
    return activeMesh(mesh, this.orchestrator);
  }

  /** The nodes that this process covers, in any order. */
  ownNodes(): readonly NodeHealth[] {
    return this.#withView(this.orchestrator.getNodes().filter((node) => this.isOwn(node)));
  }

  /** The known ones of these nodes, in the given order. By default all nodes, in the order of the index. */
  nodes(ids: readonly string[] = this.index().ids): readonly NodeHealth[] {
    const nodes = ids.map((id) => (this.isOwn({ id }) ? this.orchestrator.getNodeHealth(id) : null));
    return this.#withView(nodes.filter((node) => node !== null));
  }

  /** The nodes whose last report matches, in the order of the index. */
  nodesReporting(matches: (facts: NodeFacts) => boolean): readonly NodeHealth[] {
    const reports = this.orchestrator.reports().filter(matches);
    return this.nodes(this.index().sorted(reports.map(({ id }) => id)));
  }

  node(id: string): NodeHealth | null {
    return this.nodes([id])[0] ?? null;
  }

  index(): NodeIndex {
    return this.#index(this.orchestrator.revision);
  }

  /** The totals of all nodes. Routine measurements reach them with the next tick. */
  summary(): ClusterHealthSummary {
    this.#summary ??= summarize(this.ownNodes());
    return this.#summary;
  }

  /** Call it after each change that can affect a node's state. */
  invalidateSummary(): void {
    this.#summary = null;
  }

  #withView(nodes: readonly NodeHealth[]): readonly NodeHealth[] {
    const { last } = this.latestView;
    const isSettled = this.isSettled();
    const { isLeader } = this.events.role;
    // A settled leader's last view only repeats its own data.
    if (last === null || (isLeader && isSettled) || nodes.every(({ state }) => state !== "unknown"))
      return nodes;
    const now = this.nowSeconds();
    // The leader itself knows which nodes have not connected yet.
    const isComplete = !isSettled && !isLeader && this.latestView.fresh(now) !== null;
    return fillFromView(nodes, viewAt(last, now), isComplete);
  }

  /** Every agent that is not retired, in any order. */
  fleet(): readonly NodeHealth[] {
    return this.ownNodes().filter(({ role, retired }) => role === "agent" && retired === null);
  }

  gate(mesh?: MeshStatus): CurrentGate {
    if (this.isServer) return this.latestView.gate(this.nowSeconds());
    const { gate } = mesh ?? this.options.mesh();
    return gateNow(gate, (gate?.ageMs ?? 0) / 1000);
  }

  /** The alerts with their acknowledgements, silences and notifications. */
  alertRows(alerts: readonly Alert[] = this.leaderState.alerts): readonly AlertRow[] {
    const { decisions } = this.operators;
    // Only silences need the nodes.
    const ids = new Set(decisions.silences.length > 0 ? alerts.flatMap(({ node }) => node ?? []) : []);
    const nodes = [...ids].flatMap((id) => this.orchestrator.getNodeHealth(id) ?? []);
    const deadline = Math.min(...(this.options.deadlines?.().values() ?? []));
    const { notifications } = this.leaderState;
    const rows = alertRows(alerts, decisions, nodes, this.wallSeconds(), notifications, deadline);
    // Only a leader acts.
    return this.latestView.fresh(this.nowSeconds()) ? rows : rows.map(({ automation, ...row }) => row);
  }

  /** The alerts that responses show. An agent has none. */
  listedAlerts(): readonly AlertRow[] {
    return this.isServer ? this.alertRows() : [];
  }

  facts(mesh: MeshStatus = this.options.mesh()): ClusterFacts {
    const { identity, expectedNodes, thresholds } = this.options;
    const { alerts, notifications, stopped, returned, recovery } = this.leaderState;
    const nodes = this.ownNodes();
    // Other servers can join a standalone one after its start.
    const isStandalone = (mesh.elector?.kind ?? identity.elector) === "standalone";
    return {
      nodes,
      mesh: this.activeMesh(mesh),
      expectedNodes,
      alerts,
      notifications,
      moreFaults: [...this.faultSources.flatMap((source) => source()), ...this.jobs.evaluate(nodes)],
      stopped,
      returned,
      recovery,
      justLeft: this.orchestrator.justLeft(),
      isSettled: this.isSettled(),
      isQuorumNeeded: this.isServer && !isStandalone && !this.isStarting() && !isServerExcluded(mesh),
      thresholds,
      rules: this.orchestrator.rules,
    };
  }
}
