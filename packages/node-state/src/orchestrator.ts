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
import { isAvailable, unseenNode } from "@ringrift/cluster-monitor/internal";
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
  /** The agents run in Kubernetes pods, so advice uses `kubectl`. */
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

/** The effect of the server list on each server, by node ID. */
export interface ServerListing {
  readonly isRemoved: (id: string) => boolean;
  /** Why it may be running although it is not connected; null if there is no known reason. */
  readonly disconnectionReason: (id: string) => string | null;
}

const maxProviders = 1000;
/** An agent reports as soon as it has connected. */
const firstReportSeconds = 10;
/** A node that has been unreachable for longer is not compared with its peers. */
const comparedSeconds = 86_400;

/**
 * Derives node states and a cluster summary from membership and reports, and emits an event at each
 * transition. It has no clock: time-dependent calls pass `nowSeconds`, and results are as of the last
 * one. `getHealthOrchestrator()` returns an instance that has a clock and needs no mesh.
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
  /** The faults and overrides from the user's alert rules. */
  readonly rules: RuleFaults = new RuleFaults(() => this.#changed());
  /** @internal */
  readonly boots: NodeBoots = new NodeBoots();
  /** @internal */
  readonly hardware: ReportedHardware = new ReportedHardware();
  readonly #thresholds: ThresholdValues;
  readonly #options: Partial<OrchestratorOptions>;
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
  /** Cached until the next change. */
  #nodes: readonly NodeHealth[] | null = null;

  constructor(options: Partial<OrchestratorOptions> = {}) {
    this.#thresholds = options.thresholds ?? HealthThresholds;
    this.#options = options;
    this.#monitor = createClusterMonitor({
      onTopologyChange: () => this.#changed(),
      isHostReachable: options.isHostReachable,
      reportStaleSeconds: this.#thresholds.REPORT_STALE_SECONDS,
      ...(options.maxNodes === undefined ? {} : { maxNodes: options.maxNodes }),
    });
  }

  /**
   * Restores the nodes of an earlier run of this server, without emitting events for their old states.
   *
   * @param states Of the nodes that were not healthy; empty if unknown.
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

  /** Adopts the leader's record of how long nodes have differed from their peers. */
  restoreDifferences(...decided: Parameters<PeerComparison["adopt"]>): void {
    this.#changed();
    this.#peers.adopt(...decided);
  }

  /** Replaces the user's alert rules, and evaluates the last reports against them. */
  setRules(rules: AlertRules): void {
    this.rules.replaceRules(rules);
    for (const record of this.#monitor.nodes(this.#nowSeconds))
      this.rules.judge(record, { ...record, full: true }, this.#nowSeconds);
  }

  /** The agents to persist across a restart. */
  knownNodes(): readonly KnownNode[] {
    return this.#monitor.known();
  }

  /**
   * Applies the mesh's complete member list, and calls {@link tick}.
   *
   * @param isSettled False while agents may still be connecting: a node that has not connected is then
   *   unknown instead of offline.
   */
  applyMembers(members: readonly MemberSighting[], nowSeconds: number, isSettled = true): void {
    this.#changed(nowSeconds);
    this.#isSettled = isSettled;
    this.#monitor.applyMembers(members, nowSeconds);
    for (const member of members) this.#linkTransition(member);
    if (isSettled) this.#peers.compare((id) => this.#isCompared(id), nowSeconds);
    this.tick(nowSeconds);
    // The state of nodes that have left the table would accumulate as hosts are replaced.
    const listed = new Set(members.map((member) => member.id));
    this.#keepOnly((id) => listed.has(id) || this.#monitor.has(id));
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

  /** Forgets removed servers. One that is disconnected for a known reason is unknown, not offline. */
  applyServers({ isRemoved, disconnectionReason }: ServerListing): void {
    this.#changed();
    this.#monitor.forgetServers(isRemoved);
    this.#disconnectionReason = disconnectionReason;
  }

  /** Applies one member's change in constant time. */
  applyMember(member: MemberSighting, nowSeconds: number): void {
    this.#changed(nowSeconds);
    this.#monitor.applyMember(member, nowSeconds);
    this.#linkTransition(member);
    const record = this.#monitor.node(member.id, nowSeconds);
    if (record !== null) this.#stateTransition(record);
  }

  /** Applies a report in constant time. */
  applyReport(nodeId: string, report: NodeReport, nowSeconds: number): void {
    this.#changed(nowSeconds);
    const isApplied = this.#monitor.applyReport(nodeId, report, nowSeconds);
    const record = this.#monitor.node(nodeId, nowSeconds);
    if (!isApplied || record === null) return;
    this.#retired.reported(nodeId);
    const wasOrdered = (boot: string): boolean => this.#options.wasRebootOrdered?.(record, boot) ?? false;
    const reboot = this.boots.applyReport(record, nowSeconds, wasOrdered);
    if (reboot !== null) this.#emit(reboot);
    const cause = this.boots.applyCause(record);
    if (cause !== null) this.#emit(cause);
    this.#peers.take(nodeId, report);
    this.hardware.applyReport(nodeId, report.gpus ?? null, report);
    const { checks, full } = report;
    this.rules.judge(record, { checks, full, pendingChecks: record.pendingChecks }, nowSeconds);
    this.#stateTransition(record);
  }

  /** Records that a running node was rejected, which makes it unknown instead of offline. */
  applyRefusal(refusal: Parameters<ClusterMonitor["applyRefusal"]>[0], nowSeconds: number): void {
    // The cache stays valid until the next tick, because unauthenticated peers can cause this.
    this.#monitor.applyRefusal(refusal, nowSeconds);
  }

  /** True for a running agent that the servers reject. */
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

  /** For the mesh's other events about rejected nodes. */
  get refused(): ClusterMonitor["refused"] {
    return this.#monitor.refused;
  }

  /** Applies the transitions that depend only on time, such as a report becoming stale. */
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
   * The agents that have just shut down cleanly, as during an upgrade, and how many of them were
   * available. The ratios that can pause training include them.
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

  /** All known nodes, and all retired ones. */
  getNodes(): readonly NodeHealth[] {
    this.#nodes ??= this.#composeNodes();
    // A JavaScript caller may sort it.
    return [...this.#nodes];
  }

  getClusterHealthSummary(): ClusterHealthSummary {
    return summarize(this.getNodes());
  }

  /**
   * Replaces the retired nodes, which are not counted and emit no events. An unretired node is unknown
   * until it reports. Differences are emitted as NODE_RETIRED and
   * NODE_UNRETIRED.
   *
   * @param emitSince For a process that has just started: only retirements since this Unix
   *   timestamp are emitted. Null emits every difference.
   */
  setRetired(retired: ReadonlyMap<string, Retirement>, emitSince: number | null): void {
    this.#changed();
    this.#retirementChanges += 1;
    const { returned, events } = this.#retired.replace(retired, emitSince);
    // Its current link state is emitted again.
    for (const id of returned) this.#lastLink.delete(id);
    for (const event of events) this.#emit(event);
    this.#stateTransitions();
  }

  /** Null for a node that is not retired. */
  retirement(id: string): Retirement | null {
    return this.#retired.of(id);
  }

  /** Adds a node to the retired ones, for callers without replicated decisions. */
  retire(id: string, reason: string): void {
    if (this.#retired.of(id) !== null) return;
    this.setRetired(new Map([...this.#retired.all, [id, { reason, at: this.#nowSeconds }]]), null);
  }

  /** Removes a node from the retired ones. */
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

  /** Runs health checks in this process, each at its own interval, until the schedule is stopped. */
  schedule<Outcome>(options: ScheduleOptions<Outcome>): Schedule<Outcome> {
    return createSchedule(options);
  }

  /** The reports, nodes and checks that were dropped since startup. */
  dropped(): DroppedCounts {
    return { ...this.#monitor.dropped };
  }

  /** Call it before each change, because an event listener may read the nodes. */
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

  #stateOf(record: NodeRecord): NodeState {
    if (this.#retired.of(record.id) !== null) return "retired";
    if (record.provider !== null && this.#providersDown.has(record.provider)) return "provider_down";
    if (isAgentRefused(record) || this.#disconnection(record) !== null) return "unknown";
    if (record.link === "left") return "offline";
    if (!record.sighted && !this.#isSettled) return "unknown";
    if (record.link === "down") return this.#downState(record);
    // A server need not send reports: its connection is enough.
    const known =
      record.role === "server" && !this.#isFresh(record) ? "healthy" : this.#reportedState(record);
    // An unresponsive node is not healthy, whatever it last reported.
    if (known !== "healthy") return known;
    return record.link === "suspect" || this.#hasServerFault(record) ? "degraded" : known;
  }

  /** Why a server that may be running is not connected. */
  #disconnection({ id, role, link }: NodeRecord): string | null {
    return role === "server" && link !== "alive" ? this.#disconnectionReason(id) : null;
  }

  /** An agent that has exited is no evidence about its host, so its last report stays valid for a while. */
  #downState(record: NodeRecord): NodeState {
    if (!isAgentStopped(record)) return "offline";
    if (!isLastReportValid(record)) return "unknown";
    return record.state === "healthy" ? "degraded" : record.state;
  }

  /** Such a node is degraded and remains available, as with a failed daemon. */
  #hasServerFault(record: NodeRecord): boolean {
    const { repairOf, heldFaultsOf } = this.#options;
    if (repairOf?.(record.id)?.state === "failed" || heldFaultsOf?.(record.id).length) return true;
    return this.#serverFaults(record).some(({ severity }) => severity !== "info");
  }

  /** The faults that only a server can detect. */
  #serverFaults(record: NodeRecord): readonly OpenFault[] {
    const ofRules = this.rules.of(record, this.#nowSeconds);
    const differences = this.#peers.of(record.id, this.#nowSeconds);
    const ofJobs = this.#options.jobFaultsOf?.(record.id).map((fault) => this.rules.changed(fault)) ?? [];
    return differences.length + ofJobs.length === 0 ? ofRules : [...ofRules, ...differences, ...ofJobs];
  }

  #isCompared(id: string): boolean {
    const unreachableSeconds = this.#monitor.node(id, this.#nowSeconds)?.lastSeenSeconds ?? comparedSeconds;
    return unreachableSeconds < comparedSeconds && this.#retired.of(id) === null;
  }

  #reportedState(record: NodeRecord): NodeState {
    if (!this.#isFresh(record) || this.#retired.isReturning(record.id)) return "unknown";
    return record.state === "healthy" && record.pendingChecks.length > 0 ? "unknown" : record.state;
  }

  #isFresh({ reportAgeSeconds }: NodeRecord): boolean {
    return reportAgeSeconds !== null && reportAgeSeconds <= this.#thresholds.REPORT_STALE_SECONDS;
  }

  #healthOf(known: NodeRecord): NodeHealth {
    const isNotConnectedYet =
      !known.sighted && !this.#isSettled && known.link === "down" && !isAgentRefused(known);
    const linkReason = "This server has just started and has had no contact with the node yet.";
    const observed = isNotConnectedYet
      ? { ...known, link: "suspect" as const, linkReason, hostAnswers: false }
      : known;
    const disconnection = this.#disconnection(known);
    const record = disconnection === null ? observed : { ...known, linkReason: disconnection };
    const isLinked = record.link === "alive" || record.link === "suspect";
    const retired = this.#retired.of(record.id);
    const found = this.#serverFaults(record);
    const whole = found.length === 0 ? record : { ...record, faults: [...record.faults, ...found] };
    const { repairOf, heldFaultsOf, isInMaintenance, drainedGpusOf, isInPod } = this.#options;
    const repair = repairOf?.(record.id);
    const hiddenFaults = heldFaultsOf?.(record.id) ?? [];
    return nodeHealth(whole, {
      state: this.#stateOf(record),
      why: retired?.reason ?? this.#providersDown.get(record.provider ?? "") ?? "",
      retired,
      isInMaintenance: isInMaintenance?.(record.id) ?? false,
      hiddenFaults,
      drainedGpus: drainedGpusOf?.(record.id) ?? [],
      withRepair: (faults) =>
        withRepairFault(
          [...faults, ...inspectionFaults(record.id, hiddenFaults)],
          record.link,
          repair,
          this.#nowSeconds,
        ),
      hasFreshReport: isLinked ? this.#isFresh(record) : isAgentStopped(record) && isLastReportValid(record),
      changed: (fault) =>
        withStallDelay(this.rules.changed(isInPod ? withPodAdvice(fault, record.id) : fault), repair),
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
    // An unknown state is not a transition.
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
    const { name, data } = occurrence;
    const nodeId = "nodeId" in data ? data.nodeId : undefined;
    const isOfRetired = name !== "NODE_RETIRED" && nodeId !== undefined && this.#retired.of(nodeId) !== null;
    if (!isOfRetired) this.#options.emit?.(occurrence);
  }
}
