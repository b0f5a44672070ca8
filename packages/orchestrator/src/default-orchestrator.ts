import { countedAgents, isAvailable } from "@ringrift/cluster-monitor/internal";
import { HealthCheckOrchestrator } from "@ringrift/node-state/internal";
import {
  type ClusterHealthSummary,
  type EventOccurrence,
  type EventSubscriber,
  type NodeHealth,
  processThresholds,
} from "@ringrift/protocol";
import { EventSubscribers } from "@ringrift/protocol/internal";
import type { SystemInputs } from "@ringrift/scorer";
import { type CheckResults, reportFields, validateResults } from "./check-results.ts";
import { Outages } from "./outages.ts";

let instance: DefaultOrchestrator | undefined;

/**
 * Returns the process-wide orchestrator, creating it on first use.
 *
 * @example
 * import { getHealthOrchestrator } from "@ringrift/orchestrator";
 * import { getSystemHealthScore, setSystemHealthSource } from "@ringrift/scorer";
 *
 * const orchestrator = getHealthOrchestrator();
 * setSystemHealthSource(() => orchestrator.getSystemInputs());
 * console.log(orchestrator.getNodeHealth("runpod-h100"), getSystemHealthScore()); // null null
 *
 * orchestrator.reportNode("runpod-h100", { sync: { status: "healthy" } });
 * console.log(orchestrator.getNodeHealth("runpod-h100")?.state, getSystemHealthScore()); // healthy 100
 * console.log(orchestrator.getClusterHealthSummary().byState.healthy); // 1
 */
export function getHealthOrchestrator(): DefaultOrchestrator {
  instance ??= new DefaultOrchestrator();
  return instance;
}

/** An orchestrator that needs no mesh. Queries read the clock, so reports expire without a timer. */
export class DefaultOrchestrator extends HealthCheckOrchestrator {
  readonly #thresholds = processThresholds();
  readonly #subscribers = new EventSubscribers();
  readonly #outages = new Outages();
  #seq = 0;
  #tickedAt = 0;

  constructor() {
    super({ thresholds: processThresholds(), emit: (event) => this.#publish(event) });
  }

  /**
   * Replaces all check results of a node. The worst result sets the node's state immediately. The node becomes
   * unknown after `REPORT_STALE_SECONDS` (default: 60) without a report.
   *
   * @throws RingRiftError `NODE_REPORT_INVALID`
   */
  reportNode(nodeId: string, results: CheckResults): void {
    validateResults(nodeId, results);
    const now = Date.now() / 1000;
    const fields = reportFields(results, this.#thresholds.REPORT_STALE_SECONDS, now);
    this.applyMember(
      {
        id: nodeId,
        role: "agent",
        link: "alive",
        lastSeenSeconds: 0,
        reason: "The node sent a report.",
        version: "",
      },
      now,
    );
    this.#seq += 1;
    this.applyReport(
      nodeId,
      { ...fields, full: true, seq: this.#seq, sentAt: now, startedAt: 0, version: "" },
      now,
    );
  }

  /** Receives `HEALTH_CHECK_*` and `NODE_*` events until the returned function is called. */
  subscribe(subscriber: EventSubscriber): () => void {
    return this.#subscribers.add(subscriber);
  }

  /**
   * Returns the inputs of the health score, which are all unknown if no node has a known state. Otherwise, unknown
   * nodes count as unavailable: without a mesh, missing reports are the only sign that a node is down.
   */
  getSystemInputs(): SystemInputs {
    const nodes = countedAgents(this.getNodes()).filter(({ link }) => link !== "left");
    if (nodes.every(({ state }) => state === "unknown"))
      return { nodes: null, circuits: null, recentErrors: null, recoveries: null, quorumHeld: null };
    return {
      nodes: { online: nodes.filter(isAvailable).length, expected: nodes.length },
      ...this.#outages.scoreInputs(nodes, this.#thresholds.ERROR_WINDOW_SECONDS, Date.now() / 1000),
      circuits: null,
      quorumHeld: null,
    };
  }

  override getNodeHealth(id: string): NodeHealth | null {
    this.#advanceClock();
    return super.getNodeHealth(id);
  }

  override getNodes(): readonly NodeHealth[] {
    this.#advanceClock();
    return super.getNodes();
  }

  /** `availabilityPercent` is NaN (null in JSON) if no node has a known state. */
  override getClusterHealthSummary(): ClusterHealthSummary {
    const summary = super.getClusterHealthSummary();
    const isUnknown = summary.total === summary.byState.unknown + summary.byState.retired;
    return isUnknown ? { ...summary, availabilityPercent: Number.NaN } : summary;
  }

  /** A tick visits every node, so queries within the same second share one. */
  #advanceClock(): void {
    const now = Date.now() / 1000;
    if (Math.abs(now - this.#tickedAt) < 1) return;
    this.#tickedAt = now;
    this.tick(now);
  }

  #publish(event: EventOccurrence): void {
    const recovery = this.#outages.observe(event, Date.now() / 1000);
    this.#subscribers.emit(event);
    if (recovery !== null) this.#subscribers.emit(recovery);
  }
}
