import type { JobFilter } from "@ringrift/history/internal";
import { composeJobs, jobFaults, jobKey, type RunningJob, runningJobs } from "@ringrift/jobs";
import { isHung, JobCurves, JobSpeeds, jobsAtRisk } from "@ringrift/jobs/internal";
import type { MeshStatus } from "@ringrift/mesh";
import { alertRows, HealthCheckOrchestrator, type StoppedNodes } from "@ringrift/orchestrator";
import type {
  Alert,
  AlertRow,
  EventOccurrence,
  JobList,
  JobOwner,
  NodeHealth,
  Notification,
  OpenFault,
  RecoveryMemory,
  ThresholdValues,
} from "@ringrift/protocol";
import { type JobHistorySources, maxPastJobs, recentAttempts } from "../job-history/job-history.ts";
import { jobProjection, type StoredJob } from "../job-history/job-records.ts";
import { JobResolutions } from "../job-history/job-resolutions.ts";
import { LatestAttempts } from "../job-history/latest-attempts.ts";
import { openAttempts } from "../job-history/open-attempt.ts";
import { RequeueRecords } from "../job-history/requeue-records.ts";
import { RestartDecisions } from "../job-history/restart-decisions.ts";
import type { OverviewOptions } from "../options.ts";
import { meshWithout } from "./active-mesh.ts";
import { AgentTable } from "./agent-table.ts";
import { fillFromView, viewAt } from "./dated-view.ts";
import { type CurrentGate, gateNow, LatestView } from "./latest-view.ts";
import { LeaderState } from "./leader-state.ts";
import { standsAside } from "./listed-servers.ts";
import type { MeshRole } from "./mesh-role.ts";
import { ReplicatedDecisions } from "./replicated-decisions.ts";
import { StartupPeriod } from "./startup-period.ts";

/** What a program knows at one moment, as far as decisions depend on it. */
export interface ClusterFacts {
  readonly nodes: readonly NodeHealth[];
  /** Without the retired members. */
  readonly mesh: MeshStatus;
  /** How many agents there should be; 0 where no number is set. */
  readonly expectedNodes: number;
  readonly alerts: readonly Alert[];
  readonly notifications: readonly Notification[];
  /** Faults that only the program around knows, such as a receiver that takes no messages. */
  readonly moreFaults: readonly OpenFault[];
  /** For how many seconds each stopped node has taken no work. */
  readonly stopped: StoppedNodes;
  /** Nodes that stopped in the last 24 hours and work again, with the seconds since they stopped. */
  readonly returned: StoppedNodes;
  readonly recovery: RecoveryMemory;
  /** Agents that were stopped cleanly a moment ago, and how many of them took work. */
  readonly justLeft: { readonly online: number; readonly total: number };
  /** False while agents may still be connecting for the first time. */
  readonly isSettled: boolean;
  /** False for an agent, a single server, and a server that stands aside or may not have found the others yet. */
  readonly isQuorumNeeded: boolean;
  readonly thresholds: ThresholdValues;
  /** What the rules of a user change. */
  readonly rules?: Pick<HealthCheckOrchestrator["rules"], "changed">;
}

/** A server that has just started needs a moment to find the others. */
const startingSeconds = 15;

/** What one program knows of the cluster. The leader's step changes it, and the answers read it. */
export class ClusterStore {
  readonly isServer: boolean;
  readonly orchestrator: HealthCheckOrchestrator;
  readonly agents: AgentTable;
  /** As of the last call of `facts`, which has to judge them anyway. */
  hungJobs: readonly RunningJob[] = [];
  slowJobs: readonly RunningJob[] = [];
  readonly latestView: LatestView;
  readonly leaderState: LeaderState = new LeaderState();
  readonly operators: ReplicatedDecisions = new ReplicatedDecisions();
  readonly startup: StartupPeriod;
  readonly jobCurves: JobCurves = new JobCurves();
  readonly jobSpeeds: JobSpeeds;
  readonly jobHistory: JobHistorySources;
  readonly jobResolutions: JobResolutions;
  readonly latestAttempts: LatestAttempts;
  readonly restartDecisions: RestartDecisions;
  readonly nowSeconds: () => number;
  readonly wallSeconds: () => number;
  readonly role: MeshRole;
  readonly #options: OverviewOptions;
  /** As of the last call of `facts`. Listing them for each job would be expensive in a large cluster. */
  #nodes: readonly NodeHealth[] = [];

  constructor(options: OverviewOptions, role: MeshRole, emit: (event: EventOccurrence) => void) {
    const { identity, thresholds, nowSeconds, wallSeconds = nowSeconds } = options;
    this.#options = options;
    this.nowSeconds = nowSeconds;
    this.wallSeconds = wallSeconds;
    this.isServer = identity.role === "server";
    const isInPod = options.ownHost?.().isInPod ?? false;
    this.orchestrator = new HealthCheckOrchestrator({
      thresholds,
      emit,
      isInPod,
      repairOf: (node) => this.leaderState.repairOf(node),
      isInMaintenance: (node) => this.leaderState.isInMaintenance(node),
      heldFaultsOf: (node) => this.leaderState.heldAlertsOf(node),
      wasRebootOrdered: (node, boot) => this.leaderState.wasRebootOrdered(node, boot),
    });
    const revision = options.saved?.nodeListRevision;
    this.agents = new AgentTable({ orchestrator: this.orchestrator, emit, nowSeconds, revision });
    this.latestView = new LatestView(thresholds);
    this.startup = new StartupPeriod(identity.startedAtSeconds);
    this.role = role;
    this.jobSpeeds = new JobSpeeds(thresholds.JOB_SPEED_WINDOW_SECONDS);
    this.jobHistory = {
      eventLog: options.eventLog,
      projection: jobProjection(identity.version, options.jobErrors),
      index: options.jobIndex,
    };
    this.latestAttempts = new LatestAttempts(this.jobHistory);
    this.restartDecisions = new RestartDecisions({
      records: new RequeueRecords(options.eventLog, wallSeconds),
      mode: () => this.leaderState.recovery.requeue?.mode,
      nowSeconds,
      wallSeconds,
    });
    this.jobResolutions = new JobResolutions({
      running: (job) => this.runningJobs(this.#nodesOf(job)).get(jobKey(job, "")),
      attempts: (job, since) =>
        this.endedAttempts({ name: `${job.kind}:${job.id}`, since }, maxPastJobs, job),
      requeues: () => this.operators.decisions.requeues ?? [],
      nowSeconds,
      wallSeconds,
    });
  }

  /** Newest first. */
  async endedAttempts(filter: JobFilter, limit: number, job?: JobOwner): Promise<readonly StoredJob[]> {
    const found = await recentAttempts(this.jobHistory, filter, limit);
    if (found.length === 0) return found;
    const isOpen = openAttempts(
      job ? this.#nodesOf(job) : this.#nodes,
      this.wallSeconds() - this.nowSeconds(),
    );
    return found.filter((attempt) => !isOpen(attempt));
  }

  #nodesOf({ id }: JobOwner): readonly NodeHealth[] {
    const isOwn = (run: JobOwner): boolean => run.id === id;
    return this.#nodes.filter(({ runs, endedRuns }) => runs.some(isOwn) || endedRuns?.some(isOwn));
  }

  /** A server answers for every node, an agent for its own host. */
  isOwn({ id }: { readonly id: string }): boolean {
    return this.isServer || id === this.#options.identity.id;
  }

  /**
   * False while agents may still be connecting for the first time. An agent has no agents to wait
   * for.
   */
  isSettled(): boolean {
    return !this.isServer || this.startup.isSettled(this.nowSeconds());
  }

  /** A server that has not had the time to find the others. */
  isStarting(): boolean {
    return this.isServer && this.nowSeconds() - this.#options.identity.startedAtSeconds < startingSeconds;
  }

  /** The mesh without the retired members. */
  activeMesh(mesh: MeshStatus = this.#options.mesh()): MeshStatus {
    const { orchestrator } = this;
    return meshWithout(
      mesh,
      (id) => orchestrator.retirement(id) !== null,
      (id) => orchestrator.isRefused(id),
    );
  }

  /** The nodes that this program answers for, in any order. */
  ownNodes(): readonly NodeHealth[] {
    const nodes = this.orchestrator.getNodes().filter((node) => this.isOwn(node));
    const { last } = this.latestView;
    const isSettled = this.isSettled();
    const { isLeader } = this.role;
    // What a settled leader does not know is unknown: its last view only repeats what it had.
    if (last === null || (isLeader && isSettled)) return nodes;
    const now = this.nowSeconds();
    // The leader knows itself which nodes have not connected yet.
    const isComplete = !isSettled && !isLeader && this.latestView.fresh(now) !== null;
    return fillFromView(nodes, viewAt(last, now), isComplete);
  }

  /** The jobs whose ranks are known. */
  runningJobs(nodes: readonly NodeHealth[] = this.ownNodes()): ReadonlyMap<string, RunningJob> {
    const now = this.nowSeconds();
    return this.jobSpeeds.addTo(runningJobs(nodes, now), now);
  }

  /** The running jobs that can have a fault. */
  jobsAtRisk(nodes: readonly NodeHealth[]): readonly RunningJob[] {
    const now = this.nowSeconds();
    return [
      ...this.jobSpeeds
        .addTo(
          jobsAtRisk(nodes, now, (job) => this.jobSpeeds.hasCause(job)),
          now,
        )
        .values(),
    ].map((job) => this.restartDecisions.addTo(job));
  }

  /** Extends the charts and speed histories when they are due. */
  recordJobs(): void {
    const now = this.nowSeconds();
    if (!this.jobCurves.isDue(now)) return;
    const jobs = runningJobs(this.ownNodes(), now);
    this.jobCurves.record(jobs, now);
    // An agent cannot compare its ranks with those of other nodes.
    if (this.isServer)
      this.jobSpeeds.record(jobs, (node) => this.orchestrator.getNodeHealth(node)?.faults ?? [], now);
  }

  /** The jobs on these nodes, with what their earlier attempts add. */
  jobList(
    nodes: readonly NodeHealth[],
    running: ReadonlyMap<string, RunningJob> = this.runningJobs(nodes),
  ): JobList {
    const list = composeJobs(nodes, this.nowSeconds(), this.wallSeconds(), running);
    return { ...list, jobs: list.jobs.flatMap((row) => this.latestAttempts.addTo(row) ?? []) };
  }

  gate(mesh?: MeshStatus): CurrentGate {
    if (this.isServer) return this.latestView.gate(this.nowSeconds());
    const { gate } = mesh ?? this.#options.mesh();
    return gateNow(gate, (gate?.ageMs ?? 0) / 1000);
  }

  /** Alerts with the decisions of operators, and the messages about them. */
  alertRows(alerts: readonly Alert[] = this.leaderState.alerts): readonly AlertRow[] {
    const { decisions } = this.operators;
    // Only silences need the nodes, which are expensive to list in a large cluster.
    const nodes = alerts.length > 0 && decisions.silences.length > 0 ? this.orchestrator.getNodes() : [];
    return alertRows(alerts, decisions, nodes, this.wallSeconds(), this.leaderState.notifications);
  }

  facts(mesh: MeshStatus = this.#options.mesh()): ClusterFacts {
    const { identity, expectedNodes, moreFaults, thresholds } = this.#options;
    const { alerts, notifications, stopped, returned, recovery } = this.leaderState;
    const nodes = this.ownNodes();
    this.#nodes = nodes;
    // A lone server may have got others since its start.
    const isLone = (mesh.elector?.kind ?? identity.elector) === "standalone";
    return {
      nodes,
      mesh: this.activeMesh(mesh),
      expectedNodes,
      alerts,
      notifications,
      moreFaults: [
        ...(moreFaults?.() ?? []),
        ...this.#jobFaults(nodes),
        ...this.latestAttempts.faults(this.wallSeconds()),
      ],
      stopped,
      returned,
      recovery,
      justLeft: this.orchestrator.justLeft(),
      isSettled: this.isSettled(),
      isQuorumNeeded: this.isServer && !isLone && !this.isStarting() && !standsAside(mesh),
      thresholds,
      rules: this.orchestrator.rules,
    };
  }

  /** An agent knows only its own part of a job. */
  #jobFaults(nodes: readonly NodeHealth[]): readonly OpenFault[] {
    if (!this.isServer) return [];
    const now = this.nowSeconds();
    const jobs = this.jobsAtRisk(nodes);
    this.hungJobs = jobs.filter(({ judged }) => isHung(judged));
    this.slowJobs = jobs.filter(({ slowdown }) => slowdown?.cause);
    if (jobs.length === 0) return [];
    const faults = new Map(nodes.map((node) => [node.id, node.faults]));
    return jobFaults(jobs, (node) => faults.get(node) ?? [], now);
  }
}
