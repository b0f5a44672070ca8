// core: pure
import {
  type ClusterMonitor,
  createClusterMonitor,
  type DroppedCounts,
  type KnownNode,
  type MemberSighting,
  type NodeRecord,
  summarize,
} from "@ringrift/cluster-monitor";
import { isAvailable, isOverloaded, isUnderutilized, unseenNode } from "@ringrift/cluster-monitor/internal";
import type { Retirement } from "@ringrift/decisions/internal";
import { createSchedule, type Schedule, type ScheduleOptions } from "@ringrift/probe-kit";
import {
  type ClusterHealthSummary,
  type EventOccurrence,
  HealthThresholds,
  type LinkState,
  type NodeHealth,
  type NodeReport,
  type NodeState,
  type OpenFault,
  RingRiftError,
  type ThresholdValues,
} from "@ringrift/protocol";
import type { DrainedGpu, Repair } from "@ringrift/protocol/internal";
import type { AlertRules } from "@ringrift/rules/internal";
import { RuleFaults } from "@ringrift/rules/internal";
import { eventReason } from "./event-reason.ts";
import { NodeBoots } from "./node-boots.ts";
import {
  isAgentRefused,
  isAgentStopped,
  isLastReportValid,
  nodeHealth,
  noFullReportSeconds,
} from "./node-health.ts";
import { PeerComparison } from "./peers/peer-comparison.ts";
import { withPodAdvice } from "./pod-advice.ts";
import { inspectionFaults, withRepairFault, withStallDelay } from "./repair-fault.ts";
import { ReportedHardware } from "./reported-hardware.ts";
import { RetiredNodes } from "./retired-nodes.ts";

export interface OrchestratorOptions {
  readonly emit: (occurrence: EventOccurrence) => void;
  readonly thresholds?: ThresholdValues;
  readonly maxNodes?: number;
  /** The agents run in pods of Kubernetes, so advice names `kubectl`. */
  readonly isInPod?: boolean;
  /** The latest automatic repair of a node. */
  readonly repairOf?: (node: string) => Repair | undefined;
  /** @internal Whether a node is drained or has been ordered to reboot, so that its shutdown is expected. */
  readonly isInMaintenance?: (node: string) => boolean;
  /** @internal The faults that a reboot has hidden, and that keep the node drained. */
  readonly heldFaultsOf?: (node: string) => readonly OpenFault[];
  /** @internal The node's GPUs that are drained individually in Slurm. */
  readonly drainedGpusOf?: (node: string) => readonly DrainedGpu[] | undefined;
  /** @internal The faults that the leader has derived from the node's finished jobs. */
  readonly jobFaultsOf?: (node: string) => readonly OpenFault[];
  /** @internal Whether the host of an agent that is down is reachable, if the mesh cannot tell. */
  readonly isHostReachable?: (node: string) => boolean;
  /** @internal Whether an automatic repair ended this boot of the node. */
  readonly wasRebootOrdered?: (node: Pick<NodeRecord, "id" | "maintenance">, boot: string) => boolean;
}

/** What the list of servers says of a server, by its node id. */
export interface ServerListing {
  readonly isRemoved: (id: string) => boolean;
  /** Why it may run without a connection; null where nothing explains that. */
  readonly disconnectionReason: (id: string) => string | null;
}

const maxProviders = 1000;
/** An agent reports as soon as it has connected. */
const firstReportSeconds = 10;
/** A node that has been away for longer is not compared with others. */
const comparedSeconds = 86_400;

/**
 * Joins the reports of mesh and nodes into node states and a cluster summary, and emits an event at
 * each transition. It has no clock: calls that depend on time bring `nowSeconds`, and answers are
 * as of the last one. `getHealthOrchestrator()` returns an instance that has a clock and needs no mesh.
 *
 * @example
 * import { HealthCheckOrchestrator } from "@ringrift/orchestrator";
 *
 * const orchestrator = new HealthCheckOrchestrator();
 * console.log(orchestrator.getNodeHealth("gpu-1")); // null
 * orchestrator.applyMember(
 *   { id: "gpu-1", role: "agent", link: "down", lastSeenSeconds: 9, reason: "timeout", version: "1" },
 *   Date.now() / 1000,
 * );
 * console.log(orchestrator.getNodeHealth("gpu-1")?.state); // offline
 */
export class HealthCheckOrchestrator {
  /** What the alert rules of a user find and change. */
  readonly rules: RuleFaults = new RuleFaults(() => this.#changed());
  /** @internal */
  readonly boots: NodeBoots = new NodeBoots();
  /** @internal */
  readonly hardware: ReportedHardware = new ReportedHardware();
  readonly #thresholds: ThresholdValues;
  readonly #sink: OrchestratorOptions["emit"];
  readonly #isInPod: boolean;
  readonly #repairOf: OrchestratorOptions["repairOf"];
  readonly #isInMaintenance: OrchestratorOptions["isInMaintenance"];
  readonly #heldFaultsOf: NonNullable<OrchestratorOptions["heldFaultsOf"]>;
  readonly #drainedGpusOf: OrchestratorOptions["drainedGpusOf"];
  readonly #jobFaultsOf: NonNullable<OrchestratorOptions["jobFaultsOf"]>;
  readonly #wasRebootOrdered: NonNullable<OrchestratorOptions["wasRebootOrdered"]>;
  readonly #monitor: ClusterMonitor;
  readonly #retired = new RetiredNodes();
  readonly #peers = new PeerComparison();
  readonly #providersDown = new Map<string, string>();
  readonly #lastState = new Map<string, NodeState>();
  readonly #lastLink = new Map<string, LinkState>();
  #disconnectionReason: ServerListing["disconnectionReason"] = () => null;
  #nowSeconds = 0;
  #retirementChanges = 0;
  /** Until the mesh has listed its members for the first time, none of them is offline. */
  #isSettled = false;
  /** All nodes, as they were composed for the first who asked after a change. */
  #nodes: readonly NodeHealth[] | null = null;

  constructor(options: Partial<OrchestratorOptions> = {}) {
    this.#thresholds = options.thresholds ?? HealthThresholds;
    this.#sink = options.emit ?? (() => {});
    this.#isInPod = options.isInPod ?? false;
    this.#repairOf = options.repairOf;
    this.#isInMaintenance = options.isInMaintenance;
    this.#heldFaultsOf = options.heldFaultsOf ?? (() => []);
    this.#drainedGpusOf = options.drainedGpusOf;
    this.#jobFaultsOf = options.jobFaultsOf ?? (() => []);
    this.#wasRebootOrdered = options.wasRebootOrdered ?? (() => false);
    this.#monitor = createClusterMonitor({
      onTopologyChange: () => this.#changed(),
      isHostReachable: options.isHostReachable,
      reportStaleSeconds: this.#thresholds.REPORT_STALE_SECONDS,
      ...(options.maxNodes === undefined ? {} : { maxNodes: options.maxNodes }),
    });
  }

  /**
   * Takes over the nodes that an earlier run of this server knew. Their old states are no events.
   *
   * @param states Of the nodes that were not healthy; empty where that is not known.
   */
  restoreNodes(nodes: readonly KnownNode[], states: ReadonlyMap<string, NodeState> = new Map()): void {
    this.#changed();
    this.#monitor.restore(nodes);
    for (const { id, left } of nodes) {
      const state = states.get(id) ?? "healthy";
      if (!this.#lastState.has(id)) this.#lastState.set(id, state);
      const link = left ? "left" : state === "offline" ? "down" : "alive";
      if (!this.#lastLink.has(id)) this.#lastLink.set(id, link);
    }
  }

  /** Takes over since when nodes differ from their like, as a leader decided it at that time. */
  restoreDifferences(...decided: Parameters<PeerComparison["adopt"]>): void {
    this.#changed();
    this.#peers.adopt(...decided);
  }

  /** Takes over the alert rules of a user, and judges by them what the nodes reported last. */
  setRules(rules: AlertRules): void {
    this.rules.replaceRules(rules);
    for (const record of this.#monitor.nodes(this.#nowSeconds))
      this.rules.judge(record, { ...record, full: true }, this.#nowSeconds);
  }

  /** The agents to remember over a restart. */
  knownNodes(): readonly KnownNode[] {
    return this.#monitor.known();
  }

  /**
   * Takes over the mesh's whole list of members, with all that {@link tick} does.
   *
   * @param isSettled False while agents may still be connecting: a node that was not seen yet is
   *   unknown then, and offline later.
   */
  applyMembers(members: readonly MemberSighting[], nowSeconds: number, isSettled = true): void {
    this.#changed(nowSeconds);
    this.#isSettled = isSettled;
    this.#monitor.applyMembers(members, nowSeconds);
    for (const member of members) this.#linkTransition(member);
    if (isSettled) this.#peers.compare((id) => this.#isCompared(id), nowSeconds);
    this.tick(nowSeconds);
    this.#forgetTheForgotten(members);
  }

  /** The known agents. A retirement alone does not make a node known. */
  get agents(): ClusterMonitor["agents"] {
    return this.#monitor.agents;
  }

  /** @internal */
  get topology(): ClusterMonitor["topology"] {
    return this.#monitor.topology;
  }

  /** @internal */
  get jobs(): ClusterMonitor["jobs"] {
    return this.#monitor.jobs;
  }

  /** @internal The last reported facts of each node, which cost nothing to read. */
  reports(): ReturnType<ClusterMonitor["reports"]> {
    return this.#monitor.reports();
  }

  /** @internal Increases when the set of nodes changes, or their roles, labels, hardware or retirements. */
  get revision(): number {
    return this.#monitor.revision() + this.hardware.revision + this.#retirementChanges;
  }

  /** Drops everything about these nodes except their retirements. A node that returns is treated as new. */
  forget(ids: readonly string[]): void {
    this.#changed();
    for (const id of ids) this.#monitor.forget(id);
    const removed = new Set(ids);
    this.#keepOnly((id) => !removed.has(id));
  }

  /** Forgets the servers that were removed. One that is apart is unknown, and not offline. */
  applyServers({ isRemoved, disconnectionReason }: ServerListing): void {
    this.#changed();
    this.#monitor.forgetServers(isRemoved);
    this.#disconnectionReason = disconnectionReason;
  }

  /**
   * Takes over the change of one member. To go over all members at each change would cost members
   * times changes.
   */
  applyMember(member: MemberSighting, nowSeconds: number): void {
    this.#changed(nowSeconds);
    this.#monitor.applyMember(member, nowSeconds);
    this.#linkTransition(member);
    const record = this.#monitor.node(member.id, nowSeconds);
    if (record !== null) this.#stateTransition(record);
  }

  /** A report costs the same, however many nodes there are. */
  applyReport(nodeId: string, report: NodeReport, nowSeconds: number): void {
    this.#changed(nowSeconds);
    const isTaken = this.#monitor.applyReport(nodeId, report, nowSeconds);
    const record = this.#monitor.node(nodeId, nowSeconds);
    if (!isTaken || record === null) return;
    this.#retired.reported(nodeId);
    const reboot = this.boots.applyReport(record, nowSeconds, (boot) => this.#wasRebootOrdered(record, boot));
    if (reboot !== null) this.#emit(reboot);
    const cause = this.boots.applyCause(record);
    if (cause !== null) this.#emit(cause);
    this.#peers.take(nodeId, report);
    this.hardware.applyReport(nodeId, report.gpus ?? null, report);
    const { checks, full } = report;
    this.rules.judge(record, { checks, full, pendingChecks: record.pendingChecks }, nowSeconds);
    // Only this node: going over all of them at each report would cost nodes times reports.
    this.#stateTransition(record);
  }

  /** Takes over that a node runs and was refused. Its state is unknown then, and not offline. */
  applyRefusal(refusal: Parameters<ClusterMonitor["applyRefusal"]>[0], nowSeconds: number): void {
    // Strangers may come by the hundred, and the next tick renews the nodes.
    this.#monitor.applyRefusal(refusal, nowSeconds);
  }

  /** True for an agent that runs, and that the servers refuse. */
  isRefused(id: string): boolean {
    const record = this.#monitor.node(id, this.#nowSeconds);
    return record !== null && isAgentRefused(record);
  }

  /** True while only partial reports have arrived and the full one is still expected, as after a server restart. */
  awaitsFullReport(id: string): boolean {
    const record = this.#monitor.node(id, this.#nowSeconds);
    return record !== null && !record.hasFullReport && record.reportsForSeconds <= noFullReportSeconds;
  }

  /** @internal True for a few seconds between a node's reconnection and its first report. */
  awaitsBootId(id: string): boolean {
    const record = this.#monitor.node(id, this.#nowSeconds);
    return (
      record?.link === "alive" && record.answersSeconds < firstReportSeconds && this.boots.isOutdated(id)
    );
  }

  /** @internal True for a fault that a starting agent repeats from its previous run, and that may have cleared since. */
  isCarriedOver(id: string, { ageSeconds, backSeconds }: OpenFault): boolean {
    const record = this.#monitor.node(id, this.#nowSeconds);
    if (record?.link !== "alive" || record.reportsForSeconds > Math.min(ageSeconds, noFullReportSeconds))
      return false;
    return record.pendingChecks.length > 0 || backSeconds !== undefined;
  }

  /** For what else the mesh says of refused nodes. */
  get refused(): ClusterMonitor["refused"] {
    return this.#monitor.refused;
  }

  /** Applies what depends on time alone: reports grow old. */
  tick(nowSeconds: number): void {
    this.#changed(nowSeconds);
    this.#stateTransitions();
  }

  getNodeHealth(id: string): NodeHealth | null {
    const known = this.#monitor.node(id, this.#nowSeconds);
    const record = known ?? (this.#retired.of(id) === null ? null : unseenNode(id));
    return record === null ? null : this.#healthOf(record);
  }

  /**
   * Agents that were stopped cleanly a moment ago, as for an upgrade, and how many of them took
   * work. Shares that can pause training include them.
   */
  justLeft(): { readonly online: number; readonly total: number } {
    const states: NodeState[] = [];
    for (const record of this.#monitor.agents.disconnected(this.#nowSeconds))
      if (record.link === "left" && isLastReportValid(record))
        if (record.state !== "unknown" && this.#retired.of(record.id) === null) states.push(record.state);
    return { online: states.filter((state) => isAvailable({ state })).length, total: states.length };
  }

  /** @internal Call it when the repairs or drains have changed, which the nodes' faults depend on. */
  refresh(): void {
    this.#changed();
  }

  /** Every node that is known, and the retired ones whether they are or not. */
  getNodes(): readonly NodeHealth[] {
    this.#nodes ??= this.#composeNodes();
    // A caller in JavaScript may sort its list.
    return [...this.#nodes];
  }

  getClusterHealthSummary(): ClusterHealthSummary {
    return summarize(this.getNodes());
  }

  getAvailableNodes(): readonly NodeHealth[] {
    return this.#agents().filter(isAvailable);
  }
  getUnderutilizedNodes(): readonly NodeHealth[] {
    return this.getAvailableNodes().filter(isUnderutilized);
  }
  getOverloadedNodes(): readonly NodeHealth[] {
    return this.#agents().filter(isOverloaded);
  }

  /**
   * Takes over the whole set of retired nodes. They are out of every count and emit no events. A
   * node that is back is unknown until it reports. Differences are emitted as NODE_RETIRED and
   * NODE_UNRETIRED.
   *
   * @param newsSince For a process that has just started: only retirements from then on are
   *   emitted, in seconds since 1970. Null: every difference is.
   */
  setRetired(retired: ReadonlyMap<string, Retirement>, newsSince: number | null): void {
    this.#changed();
    this.#retirementChanges += 1;
    const { returned, events } = this.#retired.replace(retired, newsSince);
    // Its link state now is a new event.
    for (const id of returned) this.#lastLink.delete(id);
    for (const event of events) this.#emit(event);
    this.#stateTransitions();
  }

  /** Null for a node that is not retired. */
  retirement(id: string): Retirement | null {
    return this.#retired.of(id);
  }

  /** As {@link setRetired} with this node too, where no servers agree on the set. */
  retire(id: string, reason: string): void {
    if (this.#retired.of(id) !== null) return;
    this.setRetired(new Map([...this.#retired.all, [id, { reason, at: this.#nowSeconds }]]), null);
  }

  /** As {@link setRetired} without this node. */
  unretire(id: string): void {
    this.setRetired(new Map([...this.#retired.all].filter(([retired]) => retired !== id)), null);
  }

  /**
   * Marks every node of the provider `provider_down`, until {@link markProviderUp}.
   *
   * @throws RingRiftError past 1,000 providers.
   */
  markProviderDown(provider: string, reason: string): void {
    if (!this.#providersDown.has(provider) && this.#providersDown.size >= maxProviders)
      throw new RingRiftError(
        `Cannot mark provider ${provider} as down: the limit of ${maxProviders} has been reached.`,
        {
          code: "TOO_MANY_PROVIDERS",
          nextStep: "Mark recovered providers as up.",
        },
      );
    this.#changed();
    this.#providersDown.set(provider, reason);
    this.#stateTransitions();
  }

  markProviderUp(provider: string): void {
    this.#changed();
    if (this.#providersDown.delete(provider)) this.#stateTransitions();
  }

  /**
   * Runs health checks of this process, each at its own interval, until the schedule is stopped.
   */
  schedule<Outcome>(options: ScheduleOptions<Outcome>): Schedule<Outcome> {
    return createSchedule(options);
  }

  /** Reports, nodes and checks that were left out, since the start. */
  dropped(): DroppedCounts {
    return { ...this.#monitor.dropped };
  }

  /** Each change begins with this, since a listener of its events may ask for the nodes. */
  #changed(nowSeconds: number = this.#nowSeconds): void {
    this.#nowSeconds = nowSeconds;
    this.#nodes = null;
  }

  #composeNodes(): readonly NodeHealth[] {
    const nodes: NodeHealth[] = [];
    for (const record of this.#monitor.nodes(this.#nowSeconds)) nodes.push(this.#healthOf(record));
    for (const id of this.#retired.all.keys())
      if (!this.#monitor.has(id)) nodes.push(this.#healthOf(unseenNode(id)));
    return nodes;
  }

  #agents(): readonly NodeHealth[] {
    return this.getNodes().filter((node) => node.role === "agent");
  }

  #stateOf(record: NodeRecord): NodeState {
    if (this.#retired.of(record.id) !== null) return "retired";
    if (record.provider !== null && this.#providersDown.has(record.provider)) return "provider_down";
    if (isAgentRefused(record) || this.#apart(record) !== null) return "unknown";
    if (record.link === "left") return "offline";
    if (!record.sighted && !this.#isSettled) return "unknown";
    if (record.link === "down") return this.#downState(record);
    // A server need not report: that it answers in the mesh may be all there is to know of it.
    const known =
      record.role === "server" && !this.#isFresh(record) ? "healthy" : this.#reportedState(record);
    // A node that does not answer is not healthy, whatever it reported last. The mesh decides
    // whether it is down.
    if (known !== "healthy") return known;
    return record.link === "suspect" || this.#hasFoundFault(record) ? "degraded" : known;
  }

  /** Why a server has no connection, though it may run. */
  #apart({ id, role, link }: NodeRecord): string | null {
    return role === "server" && link !== "alive" ? this.#disconnectionReason(id) : null;
  }

  /**
   * The state of a node that is down. An agent that ended says nothing of its host, so its last
   * report counts for a while.
   */
  #downState(record: NodeRecord): NodeState {
    if (!isAgentStopped(record)) return "offline";
    if (!isLastReportValid(record)) return "unknown";
    return record.state === "healthy" ? "degraded" : record.state;
  }

  /** As with a daemon that fails: the node is degraded and takes work. */
  #hasFoundFault(record: NodeRecord): boolean {
    if (this.#repairOf?.(record.id)?.state === "failed" || this.#heldFaultsOf(record.id).length > 0)
      return true;
    return this.#foundFaults(record).some(({ severity }) => severity !== "info");
  }

  /** Faults that the node cannot know itself. */
  #foundFaults(record: NodeRecord): readonly OpenFault[] {
    const ofRules = this.rules.of(record, this.#nowSeconds);
    const differences = this.#peers.of(record.id, this.#nowSeconds);
    const ofJobs = this.#jobFaultsOf(record.id).map((fault) => this.rules.changed(fault));
    return differences.length + ofJobs.length === 0 ? ofRules : [...ofRules, ...differences, ...ofJobs];
  }

  #isCompared(id: string): boolean {
    const awaySeconds = this.#monitor.node(id, this.#nowSeconds)?.lastSeenSeconds ?? comparedSeconds;
    return awaySeconds < comparedSeconds && this.#retired.of(id) === null;
  }

  #reportedState(record: NodeRecord): NodeState {
    if (!this.#isFresh(record) || this.#retired.isReturning(record.id)) return "unknown";
    return record.state === "healthy" && record.pendingChecks.length > 0 ? "unknown" : record.state;
  }

  #isFresh({ reportAgeSeconds }: NodeRecord): boolean {
    return reportAgeSeconds !== null && reportAgeSeconds <= this.#thresholds.REPORT_STALE_SECONDS;
  }

  #healthOf(known: NodeRecord): NodeHealth {
    const isNotHeardYet =
      !known.sighted && !this.#isSettled && known.link === "down" && !isAgentRefused(known);
    const linkReason = "This server has just started and has had no contact with the node yet.";
    const heard = isNotHeardYet
      ? { ...known, link: "suspect" as const, linkReason, hostAnswers: false }
      : known;
    const apart = this.#apart(known);
    const record = apart === null ? heard : { ...known, linkReason: apart };
    const isLinked = record.link === "alive" || record.link === "suspect";
    const retired = this.#retired.of(record.id);
    const found = this.#foundFaults(record);
    const whole = found.length === 0 ? record : { ...record, faults: [...record.faults, ...found] };
    const repair = this.#repairOf?.(record.id);
    const hiddenFaults = this.#heldFaultsOf(record.id);
    return nodeHealth(whole, {
      state: this.#stateOf(record),
      why: retired?.reason ?? this.#providersDown.get(record.provider ?? "") ?? "",
      retired,
      isInMaintenance: this.#isInMaintenance?.(record.id) ?? false,
      hiddenFaults,
      drainedGpus: this.#drainedGpusOf?.(record.id) ?? [],
      withRepair: (faults) =>
        withRepairFault(
          [...faults, ...inspectionFaults(record.id, hiddenFaults)],
          record.link,
          repair,
          this.#nowSeconds,
        ),
      hasFreshReport: isLinked ? this.#isFresh(record) : isAgentStopped(record) && isLastReportValid(record),
      changed: (fault) =>
        withStallDelay(this.rules.changed(this.#isInPod ? withPodAdvice(fault, record.id) : fault), repair),
    });
  }

  #linkTransition({ id, link, reason }: MemberSighting): void {
    const previous = this.#lastLink.get(id);
    if (previous === link) return;
    this.#lastLink.set(id, link);
    this.boots.applyLink(id, link);
    const refusal = link === "alive" ? undefined : this.#monitor.node(id, this.#nowSeconds)?.refusal;
    const data = { nodeId: id, reason: eventReason(refusal?.summary ?? reason) };
    if (link === "suspect") this.#emit({ name: "NODE_SUSPECT", data });
    else if (link === "down") this.#emit({ name: "NODE_DOWN", data });
    else if (link === "left") this.#emit({ name: "NODE_LEFT", data });
    else if (previous === undefined || previous === "down" || previous === "left")
      this.#emit({ name: "NODE_UP", data });
  }

  #stateTransitions(): void {
    for (const record of this.#monitor.nodes(this.#nowSeconds)) this.#stateTransition(record);
  }

  #stateTransition(record: NodeRecord): void {
    const state = this.#stateOf(record);
    // To know nothing for a while changes nothing.
    if (state === "unknown") return;
    const previous = this.#lastState.get(record.id) ?? "unknown";
    this.#lastState.set(record.id, state);
    if (state === previous || (record.role === "server" && record.reportAgeSeconds === null)) return;
    const failing = state === "unhealthy" || state === "evicted";
    const wasFailing = previous === "unhealthy" || previous === "evicted";
    if (!failing && state !== "healthy" && !(state === "degraded" && wasFailing)) return;
    const reason = eventReason(this.#healthOf(record).reasons.join("; "));
    const data = { nodeId: record.id, reason, state, previous };
    this.#emit({ name: failing ? "HEALTH_CHECK_FAILED" : "HEALTH_CHECK_PASSED", data });
  }

  /**
   * Drops what is kept here of nodes that left the table, so that hosts under new names do not add
   * up.
   */
  #forgetTheForgotten(members: readonly MemberSighting[]): void {
    const listed = new Set(members.map((member) => member.id));
    this.#keepOnly((id) => listed.has(id) || this.#monitor.has(id));
  }

  #keepOnly(isKnown: (id: string) => boolean): void {
    for (const kept of [this.#lastState, this.#lastLink])
      for (const id of kept.keys()) if (!isKnown(id)) kept.delete(id);
    this.#retired.keepOnly(isKnown);
    this.rules.keepOnly(isKnown);
    this.boots.keepOnly(isKnown);
    this.#peers.keepOnly(isKnown);
    this.hardware.keepOnly(isKnown);
  }

  #emit(occurrence: EventOccurrence): void {
    if (!this.#isOfRetired(occurrence)) this.#sink(occurrence);
  }

  /** True for an event of a retired node, which is not emitted. */
  #isOfRetired({ name, data }: EventOccurrence): boolean {
    const nodeId = "nodeId" in data ? data.nodeId : undefined;
    return name !== "NODE_RETIRED" && nodeId !== undefined && this.#retired.of(nodeId) !== null;
  }
}
