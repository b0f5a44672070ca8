/** A reservation then expires by itself. It is as long as a postponement. */
export const reservationSeconds = 600;

/** One job or array task, as Slurm reports it. Times are Unix timestamps. */
export interface QueuedJob {
  /** The numeric ID, as agents report it. */
  readonly id: string;
  /** Addresses only this job or task. Null for a component of a heterogeneous job, and for a range of queued tasks. */
  readonly target: string | null;
  readonly uid: number;
  /**
   * `held`: in the hold of `scontrol requeuehold`, with its processes gone. `pending`: queued, or under any other hold.
   * `ended`: any final state except FAILED. `other`: suspended, configuring and the like.
   *
   * A second hold on top of the requeue's is invisible.
   */
  readonly state: "running" | "completing" | "failed" | "held" | "pending" | "ended" | "other";
  /** True in the state `held`, and while the job is completing on its way there, even if it was canceled meanwhile. */
  readonly hasRequeueHold: boolean;
  /** It has any other hold. That of a running or failed job takes effect when it is requeued. */
  readonly hasOtherHold?: boolean;
  /** It is queued behind a dependency or a limit, such as an array's, so free nodes would not start it. */
  readonly isBlocked?: boolean;
  /** Includes a requeue whose processes are still exiting. */
  readonly restarts: number;
  /** A requeue resets it once the processes are gone. */
  readonly submittedAt: number;
  /** Of the current attempt. Null from a requeue until the next start. */
  readonly startedAt: number | null;
  /** The earliest start of a queued job. */
  readonly eligibleAt?: number;
  /** Null unless it has failed or ended. */
  readonly endedAt: number | null;
  /** Slurm's name for its final state, such as `TIMEOUT`. */
  readonly finalState?: string;
  /** Missing if it is unlimited. */
  readonly timeLimitSeconds?: number;
  readonly reservation?: string;
  readonly isBatch: boolean;
  /** False with `--no-requeue`. */
  readonly isRequeueable: boolean;
  readonly comment: string;
  /** The allocation of a running or failed job. */
  readonly nodes: readonly string[];
  /** The owner's `--nodelist` and `--exclude`. */
  readonly requiredNodes: readonly string[];
  readonly excludedNodes: readonly string[];
}

/**
 * Why a requeue is unsafe.
 *
 * - `dependent`: another job depends on the failed one.
 * - `chain`: the job has queued its own successor or dependent, and would do so again.
 * - `successor`: another job may have started, or been submitted, to continue its work.
 * - `no_spare_node`: the job could never start without the excluded node. `excludedSpares` could replace it, but are
 *   on the job's `--exclude` list.
 */
export type RequeueConflict =
  | { readonly kind: "dependent" | "chain" | "successor"; readonly job: string }
  | { readonly kind: "no_spare_node"; readonly excludedSpares?: readonly string[] };

/** A change to a job's `--exclude` list. Other entries are kept. */
export interface ExclusionChange {
  readonly exclude: string | null;
  readonly readmit?: readonly string[] | undefined;
}

/**
 * Why a job's nodes were not reserved.
 *
 * - `occupied`: another job runs on one of them.
 * - `no_replacement`: a node is unusable, no other is idle, and the reservation could not help the job start.
 * - `reserved`: another reservation has one of them within the job's time limit.
 */
export type ReservationRefusal = "occupied" | "no_replacement" | "reserved";

/**
 * Requeues single jobs. Only the nodes of a partition are cached, with the `QueuedJob` for which they were read.
 *
 * Every method throws `SchedulerError`. The code `JOB_CHANGE_REJECTED` means that the scheduler refused a change. After
 * any other error, the change may still take effect.
 */
export interface JobControl {
  /** Null if no such job exists. */
  read(id: string): Promise<QueuedJob | null>;
  /** Downloads the whole queue. @param since When the job was interrupted. */
  conflict(job: QueuedJob, exclude: string | null, since: number): Promise<RequeueConflict | null>;
  /** The ID of a running job's `chain` conflict, which is known before any interruption. Downloads the whole queue. */
  queuedSuccessor(job: QueuedJob): Promise<string | null>;
  /**
   * Kills and requeues the job, which Slurm then delays by 2 minutes. It sends no prior query. It does nothing if a job
   * that was read as running has since ended or been requeued.
   *
   * It places no hold: Slurm can refuse to release one, and hides a user's hold on top of it.
   */
  requeue(job: QueuedJob): Promise<void>;
  /** Keeps a requeued job from starting for 10 minutes. Repeating it is harmless. */
  postpone(job: QueuedJob, change?: ExclusionChange): Promise<void>;
  /**
   * Removes the start delay, but no hold. It waits until the job's processes have been gone for 2 s.
   *
   * @param after A job that must end before this one starts.
   */
  resume(job: QueuedJob, after?: string): Promise<void>;
  /** Reserves the job's usable nodes for its owner, and idle replacements for the others. Null on success. */
  reserve(job: QueuedJob, name: string, faulty: string | null): Promise<ReservationRefusal | null>;
  /**
   * Lets a requeued job use the reservation. Its end neither kills nor holds the job.
   *
   * @param name Null detaches the job. That lifts a hold that Slurm placed because the job did not fit, and no other.
   */
  attach(job: QueuedJob, name: string | null): Promise<void>;
  /** It does nothing if the reservation does not exist. */
  endReservation(name: string): Promise<void>;
}
