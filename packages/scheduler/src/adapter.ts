import type { Drain, Scheduler, SchedulerAccess } from "@ringrift/protocol";
import type {
  DrainedGpu,
  FinishedJob,
  JobQuery,
  JobReply,
  OutOfService,
  TopologyLabels,
} from "@ringrift/protocol/internal";
import type { AllocationSource } from "./allocations/allocation-source.ts";
import type { JobControl } from "./job-control.ts";

/** The state of a node in its scheduler. */
export interface ScheduledNode {
  /** The name in the scheduler. */
  readonly name: string;
  /** Null if the node is not drained. */
  readonly drain: Drain | null;
  /** The scheduler itself has taken the node out of service, for example because it is not responding. */
  readonly isDown: boolean;
  /** The state and reason of a node that is down but not drained. */
  readonly down?: Drain;
  /** @internal When the scheduler itself returns the node to service, regardless of its drain's reason. */
  readonly resumesAfter?: "timer" | "reboot";
}

export interface DrainOrder {
  readonly reason: string;
  /** The operator. Empty for an automatic drain. */
  readonly by: string;
  /** A second person's hold, which is appended to this one. Neither of them then owns the drain. */
  readonly addedHold?: string;
  /** @internal An operator's own drain. It is marked as such even if `by` is empty. */
  readonly isManual?: boolean;
  /** The ID of the alert that triggers an automatic drain. */
  readonly alert: string | null;
  /** Marks the drain as the start of an automatic repair. */
  readonly repairBoot?: Drain["repairBoot"];
}

/** `leaving`: the scheduler is removing the node or powering it down. */
export type Presence = "present" | "leaving" | "deleted";

/** All nodes of a scheduler. */
export interface ServiceStates {
  readonly drainedGpus?: readonly DrainedGpu[];
  readonly inService: readonly string[];
  readonly outOfService: readonly OutOfService[];
}

/** A scheduler setting that can prevent automatic job restarts. */
export interface RestartWarning {
  /** `MinJobAge` or `rl_enable`. */
  readonly setting: string;
  /** One sentence that names the setting, for operators and job owners. */
  readonly problem: string;
  /** For operators. */
  readonly nextStep: string;
}

/** A job scheduler. All node names are the scheduler's own. */
export interface WorkScheduler {
  readonly scheduler: Scheduler;
  /** Whether this host may drain nodes. Null if the scheduler is installed but not configured. */
  access(): Promise<SchedulerAccess | null>;
  /** Every drained node, and those that are down in Slurm. @throws SchedulerError */
  drains(): Promise<readonly Drain[]>;
  /** Those of the named nodes on which it can start jobs. @throws SchedulerError */
  inService?(names: readonly string[]): Promise<readonly string[]>;
  /** The names of all its nodes. @throws SchedulerError */
  nodeNames?(): Promise<readonly string[]>;
  /** Takes names from `nodeNames`. For a long list, the result may cover only the first ones. @throws SchedulerError */
  presence?(names: readonly string[]): Promise<ReadonlyMap<string, Presence>>;
  /** Reads one node, never from a cache. Null if it does not exist. @throws SchedulerError */
  look(name: string): Promise<ScheduledNode | null>;
  /** Blocks new jobs. Running jobs continue. @throws SchedulerError */
  drain(node: ScheduledNode, order: DrainOrder): Promise<void>;
  /**
   * Also resumes a node that is down in Slurm.
   *
   * @param finishedRebootAt When a reboot was requested that is known to have finished, as a Unix timestamp.
   * @throws SchedulerError
   */
  undrain(node: ScheduledNode, finishedRebootAt?: number): Promise<void>;
  /** Settings that would break `reboot`. @throws SchedulerError */
  rebootWarnings?(): Promise<NonNullable<SchedulerAccess["rebootWarnings"]>>;
  /** Settings that can prevent automatic job restarts. Never cached. @throws SchedulerError */
  restartWarnings?(): Promise<readonly RestartWarning[]>;
  /** Reboots a drained node, which remains drained. @throws SchedulerError */
  reboot?(node: ScheduledNode): Promise<void>;
}

/** The additions to the public interface that servers use. */
export interface SchedulerAdapter extends WorkScheduler {
  /** The credentials are not meant for draining. */
  readonly isReadOnly?: boolean;
  readonly jobControl?: JobControl;
  readonly allocations?: AllocationSource;
  /** Reads a job for an agent. Requests for the same job share one query. Never rejects. */
  queryJob?(query: JobQuery): Promise<JobReply>;
  /** The jobs that have recently succeeded or failed. The result can be outdated. @throws SchedulerError */
  finishedJobs?(): Promise<readonly FinishedJob[]>;
  /** By node name, with values of any length. Null if this server has no access. @throws SchedulerError */
  topology?(): Promise<ReadonlyMap<string, TopologyLabels> | null>;
  /** From the listing that polling shares. @throws SchedulerError */
  serviceStates?(): Promise<ServiceStates>;
  /** A cheaper `drains` for frequent polling: only the named nodes are up to date. @throws SchedulerError */
  recheckDrains?(names: readonly string[]): Promise<readonly Drain[]>;
}

export interface PollOptions {
  /** For how long polled results are shared. With 0, every call queries the scheduler, and nothing is watched. */
  readonly intervalSeconds: number;
  /** A monotonic clock. */
  readonly nowSeconds: () => number;
}

export const uncached: PollOptions = { intervalSeconds: 0, nowSeconds: () => performance.now() / 1000 };
