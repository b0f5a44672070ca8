import type { ClusterState } from "@ringrift/cluster-state/internal";
import type { RecoveryMemory, Scheduler } from "@ringrift/protocol";
import {
  clip,
  errorText,
  isManagedDrain,
  isSchedulerFault,
  maxDrainedGpus,
  SchedulerError,
  type SchedulerReading,
  schedulers,
} from "@ringrift/protocol/internal";
import type { SchedulerInventory } from "@ringrift/scheduler/internal";
import type { LeaderTerm, LeaderWork } from "../leader/leadership.ts";
import type { Task } from "../tasks/task-runner.ts";

const minIntervalSeconds = 20;
const maxReasonLength = 300;
/** Slurm's file system can be mounted after the server has started. */
const detectionSeconds = 600;

interface MonitorParts {
  readonly cluster: Pick<ClusterState, "alerts" | "isSettled" | "recovery" | "setRecovery">;
  readonly inventory: Pick<SchedulerInventory, "allSchedulers" | "serviceStates">;
  /** Whether the scheduler has listed one of our nodes. */
  readonly isInUse: (scheduler: Scheduler) => boolean;
  readonly pollSeconds: number;
  readonly nowSeconds: () => number;
}

type Reading = SchedulerReading & Pick<RecoveryMemory, "drainedGpus">;

/** Reads the schedulers that are in use, and stores where they start jobs and which GPUs they have drained. */
export class SchedulerMonitor {
  readonly #parts: MonitorParts;

  constructor(parts: MonitorParts) {
    this.#parts = parts;
  }

  start(scheduler: Scheduler, term: LeaderTerm, task: Task): LeaderWork {
    const { cluster, pollSeconds, nowSeconds } = this.#parts;
    const startedAt = nowSeconds();
    let dueAt = startedAt;
    let drained = "";
    return {
      tick: async () => {
        const { drains } = cluster.recovery();
        const current = drains
          .flatMap((each) => (each.scheduler === scheduler ? [each.node, each.reason] : []))
          .join();
        // Names cannot be matched before the agents are known.
        if ((nowSeconds() < dueAt && current === drained) || !cluster.isSettled()) return;
        [dueAt, drained] = [nowSeconds() + Math.max(minIntervalSeconds, pollSeconds), current];
        const reading = await this.#read(scheduler);
        if (reading?.state === "unresponsive") task.reportFailure();
        const mayAppear = reading?.state === "absent" && nowSeconds() - startedAt < detectionSeconds;
        if (term.mayAct()) this.#store(scheduler, mayAppear ? null : reading);
      },
    };
  }

  #store(scheduler: Scheduler, result: Reading | null): void {
    const { cluster } = this.#parts;
    const before = cluster.recovery();
    const last = this.#last(scheduler);
    if (result === null && last === undefined) return;
    const { drainedGpus, ...reading } = result ?? { scheduler, state: null };
    const readings = schedulers.flatMap((name) =>
      name !== scheduler ? (this.#last(name) ?? []) : reading.state === null ? [] : reading,
    );
    // Drained GPUs outlast an outage of Slurm, but a leader without access could never end them.
    const keepsGpus = scheduler !== "slurm" || result === null || result.state === "unresponsive";
    const gpus = keepsGpus ? before.drainedGpus : drainedGpus?.length ? drainedGpus : undefined;
    if (JSON.stringify([readings, gpus]) !== JSON.stringify([before.readings, before.drainedGpus]))
      cluster.setRecovery({ ...before, readings, drainedGpus: gpus }, []);
  }

  #last(scheduler: Scheduler): SchedulerReading | undefined {
    return this.#parts.cluster.recovery().readings?.find((each) => each.scheduler === scheduler);
  }

  /** Null for a scheduler that is not in use. */
  async #read(scheduler: Scheduler): Promise<Reading | null> {
    const { cluster, inventory, isInUse } = this.#parts;
    const reader = inventory.allSchedulers.find((each) => each.scheduler === scheduler);
    if (reader === undefined) return { scheduler, state: "absent" };
    // A server that was added during an outage has never had a listing.
    const hasAlert = (): boolean =>
      (cluster.alerts() ?? []).some(
        (alert) => isSchedulerFault(alert) && alert.subject === `scheduler:${scheduler}`,
      );
    const wasRead = (this.#last(scheduler)?.state ?? "absent") !== "absent";
    if (!isInUse(scheduler) && !wasRead && !hasAlert()) return null;
    try {
      const { drainedGpus, unlisted, ...listed } = await inventory.serviceStates(reader);
      const managed = new Set(
        cluster.recovery().drains.flatMap((drain) => (isManagedDrain(drain) ? drain.node : [])),
      );
      const outOfService = listed.outOfService.map((each) => ({
        ...each,
        reason: clip(each.reason, maxReasonLength),
        ...(managed.has(each.node) && { isManaged: true }),
      }));
      const nodes = { outOfService, unlisted };
      return { scheduler, state: "listed", nodes, drainedGpus: drainedGpus.slice(0, maxDrainedGpus) };
    } catch (error) {
      const failure = { scheduler, error: clip(errorText(error), 500) };
      return error instanceof SchedulerError && error.isForbidden
        ? { ...failure, state: "forbidden" }
        : { ...failure, state: "unresponsive", nodes: this.#last(scheduler)?.nodes };
    }
  }
}
