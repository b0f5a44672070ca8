/** One job or array task, as Slurm reports it. Times are Unix timestamps. */
export interface QueuedJob {
  /** The numeric ID, as agents report it. */
  readonly id: string;
  /** Addresses only this job or task. Null for a component of a heterogeneous job, and for a range of queued tasks. */
  readonly target: string | null;
  readonly uid: number;
  /**
   * `held`: still in the hold of a requeue, with its processes gone. `pending`: queued, or under any other hold.
   * `ended`: any final state except FAILED. `other`: suspended, configuring and the like.
   *
   * A second hold on top of the requeue's is invisible, except for an administrator's in versions after 22.05.
   */
  readonly state: "running" | "completing" | "failed" | "held" | "pending" | "ended" | "other";
  /** True in the state `held`, and while the job is completing on its way there, even if it was canceled meanwhile. */
  readonly hasRequeueHold: boolean;
  /** Its owner or an administrator holds it. */
  readonly hasOtherHold?: boolean;
  /** Includes a requeue whose processes are still exiting. */
  readonly restarts: number;
  /** A requeue resets it once the processes are gone. */
  readonly submittedAt: number;
  /** Of the current attempt. Null from a requeue until the next start. */
  readonly startedAt: number | null;
  /** Null unless it has failed or ended. */
  readonly endedAt: number | null;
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
 * - `successor`: another job may have started, or been submitted, to continue its work.
 * - `no_spare_node`: the job could never start without the excluded node.
 */
export type RequeueConflict =
  | { readonly kind: "dependent" | "successor"; readonly job: string }
  | { readonly kind: "no_spare_node" };

/**
 * Requeues single jobs. Nothing is cached.
 *
 * Every method throws `SchedulerError`. The code `JOB_CHANGE_REJECTED` means that the scheduler refused a change. After
 * any other error, the change may still take effect.
 */
export interface JobControl {
  /** Null if no such job exists. */
  read(id: string): Promise<QueuedJob | null>;
  /** Downloads the whole queue. @param since When the job was interrupted. */
  conflict(job: QueuedJob, exclude: string | null, since: number): Promise<RequeueConflict | null>;
  /** Kills the job and holds it in the queue, unless it is already queued. It sends no prior query. */
  requeueHeld(job: QueuedJob): Promise<void>;
  /**
   * Adds the node to the job's exclusions, and removes the start delay. It waits until the hold is 2 s old. Repeating it
   * is harmless.
   *
   * @param job As read in the state `held`.
   * @param after A job that must end before this one starts.
   */
  prepare(job: QueuedJob, exclude: string | null, after?: string): Promise<void>;
  release(job: QueuedJob): Promise<void>;
}
