import type { ClusterReader, Overview } from "@ringrift/overview/internal";
import type { Scheduler } from "@ringrift/protocol";
import {
  errorText,
  isManagedDrain,
  isSchedulerFault,
  maxDrainedGpus,
  SchedulerError,
  type SchedulerReading,
} from "@ringrift/protocol/internal";
import type { SchedulerInventory } from "@ringrift/scheduler/internal";
import type { LeaderTerm, LeaderWork } from "../leader/leadership.ts";
import type { Task } from "../tasks/task-runner.ts";

const minIntervalSeconds = 20;
/** Slurm's file system can be mounted after the server has started. */
const detectionSeconds = 600;

interface MonitorParts {
  readonly overview: Pick<ClusterReader, "alerts" | "isSettled" | "recovery"> & Pick<Overview, "setRecovery">;
  readonly inventory: Pick<
    SchedulerInventory,
    "allSchedulers" | "drainedGpus" | "unavailable" | "unresponsive"
  >;
  /** Whether the scheduler has listed one of our nodes. */
  readonly isInUse: (scheduler: Scheduler) => boolean;
  readonly pollSeconds: number;
  readonly nowSeconds: () => number;
}

/** Reads the schedulers that are in use, for the alerts about them and for the drained GPUs. */
export class SchedulerMonitor {
  /** Of the current term. */
  readonly readings: Map<Scheduler, SchedulerReading> = new Map();
  readonly #parts: MonitorParts;

  constructor(parts: MonitorParts) {
    this.#parts = parts;
  }

  start(scheduler: Scheduler, term: LeaderTerm, task: Task): LeaderWork {
    const { overview, pollSeconds, nowSeconds } = this.#parts;
    const startedAt = nowSeconds();
    let dueAt = startedAt;
    term.onEnd(() => this.readings.delete(scheduler));
    return {
      tick: async () => {
        // Names cannot be matched before the agents are known.
        if (nowSeconds() < dueAt || !overview.isSettled()) return;
        dueAt = nowSeconds() + Math.max(minIntervalSeconds, pollSeconds);
        const reading = await this.#read(scheduler);
        if (reading?.state === "unresponsive") task.reportFailure();
        const mayAppear = reading?.state === "absent" && nowSeconds() - startedAt < detectionSeconds;
        if (reading === null || mayAppear || !term.mayAct()) return;
        this.readings.set(scheduler, reading);
        if (scheduler === "slurm") this.#shareDrainedGpus(reading);
      },
    };
  }

  /** They outlast an outage of Slurm, but a leader without access could never end them. */
  #shareDrainedGpus(reading: SchedulerReading): void {
    if (reading.state === "unresponsive") return;
    const { overview } = this.#parts;
    const { drainedGpus: before = [], ...rest } = overview.recovery();
    const drainedGpus = (reading.state === "listed" && reading.drainedGpus?.slice(0, maxDrainedGpus)) || [];
    if (JSON.stringify(drainedGpus) !== JSON.stringify(before))
      overview.setRecovery(drainedGpus.length === 0 ? rest : { ...rest, drainedGpus }, []);
  }

  /** Null for a scheduler that is not in use. */
  async #read(scheduler: Scheduler): Promise<SchedulerReading | null> {
    const { overview, inventory, isInUse } = this.#parts;
    const reader = inventory.allSchedulers.find((each) => each.scheduler === scheduler);
    if (reader === undefined) return { state: "absent" };
    // A server that was added during an outage has never had a listing.
    const hasAlert = (): boolean =>
      (overview.alerts() ?? []).some(
        (alert) => isSchedulerFault(alert) && alert.subject === `scheduler:${scheduler}`,
      );
    if (!isInUse(scheduler) && !this.readings.has(scheduler) && !hasAlert()) return null;
    try {
      const unavailable = await inventory.unavailable(reader);
      // Slurm can replace the reason of our own drain with one of its own.
      for (const drain of overview.recovery().drains)
        if (isManagedDrain(drain) && unavailable.has(drain.node)) unavailable.set(drain.node, null);
      if (scheduler !== "slurm") return { state: "listed", unavailable };
      const unresponsive = await inventory.unresponsive(reader);
      return { state: "listed", unavailable, unresponsive, drainedGpus: await inventory.drainedGpus(reader) };
    } catch (error) {
      const isForbidden = error instanceof SchedulerError && error.isForbidden;
      return isForbidden ? { state: "forbidden" } : { state: "unresponsive", error: errorText(error) };
    }
  }
}
