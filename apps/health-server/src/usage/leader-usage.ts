import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterState } from "@ringrift/cluster-state/internal";
import type { Clock } from "@ringrift/program";
import type { ClusterAllocations } from "@ringrift/protocol/internal";
import { type BlockStore, sampleNodes, UsageRecorder } from "@ringrift/usage/internal";
import { OutcomeCounter } from "./outcome-counter.ts";

const minIntervalSeconds = 10;
const maxIntervalSeconds = 60;
/** A failover or a slow scheduler delays a sample by up to this long. */
const delaySeconds = 25;
/** A slower count of ended jobs is stored with a later sample. */
const countWaitMs = 500;
const noAllocations: ClusterAllocations = { nodes: new Map(), problem: null };

interface LeaderUsageParts {
  readonly store: BlockStore;
  readonly cluster: Pick<ClusterState, "orchestrator" | "recovery" | "events" | "alerts" | "jobTracker">;
  readonly clock: Clock;
  readonly readAllocations: (nodeIds: readonly string[]) => Promise<ClusterAllocations>;
  readonly mayRecord: () => boolean;
}

/** Samples the cluster into the ledger during one term. */
export class LeaderUsage {
  readonly #parts: LeaderUsageParts;
  readonly #recorder: UsageRecorder;
  readonly #outcomes: OutcomeCounter;
  #interval = minIntervalSeconds;
  #dueAt = 0;
  #querySeconds = 0;

  constructor(parts: LeaderUsageParts) {
    this.#parts = parts;
    this.#recorder = new UsageRecorder(parts.store);
    this.#outcomes = new OutcomeCounter(parts.cluster, parts.clock);
  }

  isDue(): boolean {
    return this.#parts.mayRecord() && this.#parts.clock.nowSeconds() >= this.#dueAt;
  }

  /** @throws HistoryError */
  async record(): Promise<void> {
    const { cluster, clock, readAllocations, mayRecord } = this.#parts;
    const startedAt = clock.nowSeconds();
    const ids = cluster.orchestrator
      .getNodes()
      .filter(
        ({ role, gpus, expectedGpus }) => role === "agent" && (gpus?.length !== 0 || Boolean(expectedGpus)),
      )
      .map(({ id }) => id);
    const { nodes: allocations, problem } = ids.length === 0 ? noAllocations : await readAllocations(ids);
    const now = clock.nowSeconds();
    const previousInterval = this.#interval;
    // Larger clusters and persistently slow schedulers are sampled less often.
    const wanted = Math.max(ids.length / 10, 10 * Math.min(now - startedAt, this.#querySeconds));
    this.#interval = Math.min(maxIntervalSeconds, Math.max(minIntervalSeconds, wanted));
    this.#querySeconds = now - startedAt;
    this.#dueAt = startedAt + this.#interval;
    if (!mayRecord()) return;
    const wall = clock.wallSeconds();
    const { drains, repairs } = cluster.recovery();
    // Nothing is known about the allocations of a node that joined during the query.
    const queried = new Set(ids);
    const nodes = cluster.orchestrator.getNodes().filter(({ id }) => queried.has(id));
    await this.#recorder.addSample({
      at: Math.floor(wall),
      maxGapSeconds: Math.max(previousInterval, this.#interval) + delaySeconds,
      nodes: sampleNodes({ nodes, allocations, drains, repairs, now, wall }),
      schedulerProblem: problem,
    });
    await Promise.race([this.#outcomes.update(), sleep(countWaitMs, null, { ref: false })]);
    for (const [hour, outcomes] of this.#outcomes.take()) await this.#recorder.setOutcomes(hour, outcomes);
    await this.#recorder.flush();
  }
}
