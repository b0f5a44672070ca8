import type { ClusterState } from "@ringrift/cluster-state/internal";
import { scanPastJobs } from "@ringrift/job-tracker/internal";
import type { Clock } from "@ringrift/program";
import { HourOutcomes, hourOf, hourSeconds } from "@ringrift/usage/internal";
import { readRestartedJobs } from "./restarted-jobs.ts";
import { readSharedFailures } from "./shared-failures.ts";

/** A node that was down can report the end of its jobs days later. */
const revisedHours = 7 * 24;
/** An hour with more jobs is recounted less often, so the average work is constant. */
const jobsPerSecond = 100;

/** Recounts the ended jobs of the current hour, the previous one, and the rest of the week in rotation. */
export class OutcomeCounter {
  readonly #cluster: Pick<ClusterState, "events" | "alerts" | "jobTracker">;
  readonly #clock: Clock;
  readonly #dueAt = [0, 0, 0];
  readonly #counted = new Map<number, HourOutcomes>();
  #running: Promise<void> | null = null;
  #rotation = 0;

  constructor(cluster: Pick<ClusterState, "events" | "alerts" | "jobTracker">, clock: Clock) {
    this.#cluster = cluster;
    this.#clock = clock;
  }

  /** Counts the hours that are due, unless a count is in progress. */
  update(): Promise<void> {
    this.#running ??= this.#countDue().finally(() => {
      this.#running = null;
    });
    return this.#running;
  }

  /** Removes and returns the finished counts by hour. */
  take(): readonly (readonly [number, HourOutcomes])[] {
    const counted = [...this.#counted];
    this.#counted.clear();
    return counted;
  }

  async #countDue(): Promise<void> {
    const current = hourOf(this.#clock.wallSeconds());
    for (const [lane, dueAt] of this.#dueAt.entries()) {
      if (this.#clock.nowSeconds() < dueAt) continue;
      const hoursAgo = lane < 2 ? lane : 2 + (this.#rotation++ % (revisedHours - 2));
      const jobs = await this.#count(current - hoursAgo * hourSeconds);
      this.#dueAt[lane] = this.#clock.nowSeconds() + jobs / jobsPerSecond;
    }
  }

  /** @returns The number of records read. */
  async #count(since: number): Promise<number> {
    const until = since + hourSeconds;
    // A history that was lost or is being rebuilt must not erase what the ledger knows.
    const [oldest] = await this.#cluster.events.query({ after: 0, limit: 1 });
    if (oldest === undefined || oldest.time >= until) return 0;
    const outcomes = new HourOutcomes();
    const isShared = await readSharedFailures(this.#cluster, { since, until });
    const isRestarted = await readRestartedJobs(this.#cluster.events, { since, until });
    let jobs = 0;
    const { jobTracker } = this.#cluster;
    const { isOpen } = jobTracker.snapshot();
    outcomes.isComplete = await scanPastJobs(jobTracker.history, { since, until }, isOpen, (job) => {
      outcomes.add(job, isShared(job), isRestarted(job));
      jobs += 1;
    });
    this.#counted.set(since, outcomes);
    return jobs;
  }
}
