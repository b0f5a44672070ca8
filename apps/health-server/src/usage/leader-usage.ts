import type { Overview } from "@ringrift/overview";
import type { Clock } from "@ringrift/program";
import type { ClusterAllocations } from "@ringrift/protocol/internal";
import { type BlockStore, hourOf, hourSeconds, sampleNodes, UsageRecorder } from "@ringrift/usage/internal";

const minIntervalSeconds = 10;
const maxIntervalSeconds = 60;
/** A failover or a slow scheduler delays a sample by up to this long. */
const delaySeconds = 25;
/** A node that was down can report the end of its jobs days later. */
const revisedHours = 7 * 24;
const maxJobsPerHour = 20_000;
const noAllocations: ClusterAllocations = { nodes: new Map(), problem: null };

interface LeaderUsageParts {
  readonly store: BlockStore;
  readonly overview: Overview;
  readonly clock: Clock;
  readonly readAllocations: (nodeIds: readonly string[]) => Promise<ClusterAllocations>;
  readonly isLeader: () => boolean;
}

/** Samples the cluster into the ledger while this server leads. */
export class LeaderUsage {
  readonly #parts: LeaderUsageParts;
  readonly #recorder: UsageRecorder;
  #interval = minIntervalSeconds;
  #dueAt = 0;
  #querySeconds = 0;
  #rounds = 0;

  constructor(parts: LeaderUsageParts) {
    this.#parts = parts;
    this.#recorder = new UsageRecorder(parts.store);
  }

  isDue(): boolean {
    return this.#parts.clock.nowSeconds() >= this.#dueAt && this.#parts.isLeader();
  }

  /** @throws HistoryError */
  async record(): Promise<void> {
    const { overview, clock, readAllocations, isLeader } = this.#parts;
    const startedAt = clock.nowSeconds();
    const ids = overview.orchestrator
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
    if (!isLeader()) return;
    const wall = clock.wallSeconds();
    const { drains } = overview.recovery();
    // Nothing is known about the allocations of a node that joined during the query.
    const queried = new Set(ids);
    const nodes = overview.orchestrator.getNodes().filter(({ id }) => queried.has(id));
    await this.#recorder.addSample({
      at: Math.floor(wall),
      maxGapSeconds: Math.max(previousInterval, this.#interval) + delaySeconds,
      nodes: sampleNodes({ nodes, allocations, drains, now, wall }),
      schedulerProblem: problem,
    });
    for (const hoursAgo of [0, 1, 2 + (this.#rounds % (revisedHours - 2))])
      await this.#reviseEndedJobs(hourOf(wall) - hoursAgo * hourSeconds);
    this.#rounds += 1;
    await this.#recorder.flush();
  }

  async #reviseEndedJobs(hour: number): Promise<void> {
    const { overview } = this.#parts;
    const until = hour + hourSeconds;
    // A history that was lost or is being rebuilt must not erase what the ledger knows.
    const [oldest] = await overview.events.query({ after: 0, limit: 1 });
    if (oldest === undefined || oldest.time >= until) return;
    const { jobs, truncated } = await overview.pastJobs({ since: hour, until, limit: maxJobsPerHour });
    if (!truncated || jobs.length === maxJobsPerHour) await this.#recorder.setEndedJobs(hour, jobs);
  }
}
