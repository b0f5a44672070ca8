import { after, now } from "@ringrift/health-server/test-kit";
import type { QueuedJob } from "@ringrift/scheduler/internal";
import { faultTypes } from "./faults.ts";
import type { Host } from "./host.ts";
import { TrainingJob } from "./training.ts";

const uid = 1000;
const problemSeconds = 30;
/** Slurm delays a requeued job, unless its start time is reset. */
const requeueDelaySeconds = 120;
const minJobAgeSeconds = 300;

/**
 * The problems of a job without instrumentation. `survivedFault`: it keeps training on a GPU that needs a reset.
 * `logOnly`: only its output blames a GPU. `timeout`: it hangs until its collective timeout. `lostAfterTraining`: its
 * GPU is lost while it uploads its results. `xidBeforeEnd`: its ranks outlive a fault, and its next command fails.
 */
export const unmodifiedProblems = [
  "lostGpuHang",
  "survivedFault",
  "logOnly",
  "timeout",
  "lostAfterTraining",
  "xidBeforeEnd",
] as const;
const collectiveTimeoutSeconds = 300;

export interface JobScript {
  /** The number of restarts in the job's comment; 0 without consent. */
  readonly consent: number;
  /** Why it must not be restarted in spite of its consent. `otherUser`: the ranks only claim its ID. */
  readonly obstacle: "truncates" | "noRequeue" | "otherUser" | "successor" | null;
  readonly problem:
    | ("hang" | "hangAndFail" | "briefHang" | "gpuFault" | "ownError" | "nan")
    | (typeof unmodifiedProblems)[number];
  /** Slurm shows it as completed after its ranks have failed. */
  readonly hidesExitCode?: boolean;
  /** What NCCL RAS shows during its hang. Only scripted scenarios set it. */
  readonly ras?: TrainingJob["ras"];
  readonly timeLimitSeconds?: number | undefined;
  /** Every attempt has the problem, instead of only the first. */
  readonly repeats: boolean;
  readonly savesCheckpoints: boolean;
  /** How long its processes take to exit after a requeue. */
  readonly completingSeconds: number;
  /** How long it then stays in COMPLETING. The agent's record waits for that. */
  readonly epilogSeconds?: number;
}

export interface BatchRun {
  /** Slurm's restart count. */
  readonly number: number;
  readonly host: Host;
  readonly startedAt: number;
  endedAt: number | null;
  /** What justifies a restart. */
  interruption: {
    readonly cause: "hang" | "gpuFault" | "lostGpuHang" | "timeout";
    readonly at: number;
  } | null;
}

/** What the owner or an administrator does in Slurm. `deleteNode` deletes a node that the job excludes. */
export const ownerCommands = [
  "cancel",
  "complete",
  "withdraw",
  "hold",
  "release",
  "requeue",
  "requeuehold",
  "suspend",
  "unsuspend",
  "deleteNode",
] as const;
type OwnerCommand = (typeof ownerCommands)[number];

/** Slurm's record of a training job. Like Slurm, it requeues even a canceled job. */
export class BatchJob {
  readonly script: JobScript;
  readonly training: TrainingJob;
  readonly attempts: BatchRun[] = [];
  readonly excludedNodes: Set<string> = new Set();
  state: "running" | "pending" | "failed" | "ended" = "pending";
  hold: "hold" | "requeuehold" | null = null;
  /** The commands that Slurm accepted, oldest first. */
  readonly commands: { readonly name: OwnerCommand; readonly at: number }[] = [];
  isSuspended = false;
  rejectsUpdates = false;
  consent: number;
  reservation: string | undefined;
  eligibleAt = 0;
  /** When the last requeued attempt leaves COMPLETING. */
  completingUntil = 0;
  /** When the owner or Slurm last intervened; 0 if neither has. */
  changedAt = 0;
  #restarts = 0;
  #submittedAt = now();
  #endedAt = 0;

  constructor(number: number, script: JobScript, host: Host) {
    this.script = script;
    this.consent = script.consent;
    this.training = new TrainingJob(number, host.id, (outcome) => {
      const { agent } = this.attempt.host;
      if (script.epilogSeconds && this.state === "pending")
        after(script.epilogSeconds, () => agent.recordJobEnd(outcome));
      else agent.recordJobEnd(outcome);
      this.#onExit();
    });
    // GPU 0 is that of `gpuFault`.
    if (unmodifiedProblems.some((problem) => problem === script.problem))
      this.training.gpu = 1 + (number % 3);
    this.training.ras = script.ras;
    this.training.hidesExitCode = script.hidesExitCode === true;
    this.training.requeue = {
      appends: script.obstacle !== "truncates",
      uid: script.obstacle === "otherUser" ? uid + 1 : uid,
    };
    this.#begin(host);
  }

  get id(): string {
    return this.training.id;
  }

  /** The latest one. */
  get attempt(): BatchRun {
    return this.attempts.at(-1) as BatchRun;
  }

  get isPurged(): boolean {
    return this.#hasEnded && now() - this.#endedAt > minJobAgeSeconds;
  }

  get canStart(): boolean {
    return this.state === "pending" && !this.hold && !this.#isCompleting && now() >= this.eligibleAt;
  }

  get #isCompleting(): boolean {
    return this.training.isRunning || (Boolean(this.script.epilogSeconds) && now() < this.completingUntil);
  }

  get #hasEnded(): boolean {
    return this.state === "failed" || this.state === "ended";
  }

  start(host: Host): void {
    const { training } = this.attempt.host;
    training.splice(training.indexOf(this.training), 1);
    this.training.startOn(host.id);
    this.#begin(host);
  }

  /** It keeps a hold. */
  requeue(): void {
    if (this.state === "running") {
      const { attempt, script } = this;
      this.completingUntil = now() + script.completingSeconds + (script.epilogSeconds ?? 0);
      after(script.completingSeconds, () => attempt === this.attempt && this.training.become("requeued"));
    }
    if (this.state !== "pending") this.#restarts += 1;
    this.state = "pending";
    this.isSuspended = false;
    this.#submittedAt = now();
    this.eligibleAt = Math.max(now(), this.completingUntil) + requeueDelaySeconds;
  }

  obey(command: OwnerCommand): void {
    if (this.isPurged || !this.#accepts(command)) return;
    this.changedAt = now();
    this.commands.push({ name: command, at: now() });
    if (command === "withdraw") this.consent = 0;
    else if (command === "release") this.hold = null;
    else if (command === "hold") this.hold ??= command;
    else if (command === "complete") this.training.become("completed");
    else if (command === "deleteNode") this.rejectsUpdates = true;
    else if (command.endsWith("suspend")) this.isSuspended = command === "suspend";
    else if (command === "cancel") {
      this.#end("ended");
      this.training.become("canceled");
    } else {
      this.requeue();
      if (command === "requeuehold") this.hold = command;
    }
  }

  #accepts(command: OwnerCommand): boolean {
    if (command === "deleteNode") return true;
    if (command.startsWith("requeue")) return this.state !== "pending";
    if (command === "complete" || command.endsWith("suspend")) return this.state === "running";
    return !this.#hasEnded && (command === "cancel" || !this.rejectsUpdates);
  }

  describe(): QueuedJob {
    const isQueued = this.state === "pending";
    const hasRequeueHold = isQueued && this.hold === "requeuehold";
    const state = hasRequeueHold ? "held" : this.isSuspended ? "other" : this.state;
    return {
      ...{
        id: this.id,
        target: this.id,
        uid,
        isBatch: true,
        requiredNodes: [],
        hasRequeueHold,
        hasOtherHold: this.hold !== null && !hasRequeueHold,
      },
      state: isQueued && this.#isCompleting ? "completing" : state,
      restarts: this.#restarts,
      submittedAt: Math.floor(this.#submittedAt),
      startedAt: isQueued ? null : Math.floor(this.attempt.startedAt),
      endedAt: this.#hasEnded ? Math.floor(this.#endedAt) : null,
      ...(this.state === "ended" && {
        finalState: this.training.current.state === "canceled" ? "CANCELLED" : "COMPLETED",
      }),
      ...(this.script.timeLimitSeconds && { timeLimitSeconds: this.script.timeLimitSeconds }),
      ...(this.reservation && { reservation: this.reservation }),
      isRequeueable: this.script.obstacle !== "noRequeue",
      comment: this.consent > 0 ? `ringrift:requeue=${this.consent}` : "",
      nodes: isQueued ? [] : [this.attempt.host.schedulerName ?? ""],
      excludedNodes: [...this.excludedNodes],
    };
  }

  #begin(host: Host): void {
    this.attempts.push({ number: this.#restarts, host, startedAt: now(), endedAt: null, interruption: null });
    this.state = "running";
    host.jobs += 1;
    host.training.push(this.training);
    if (this.script.savesCheckpoints) this.#later(problemSeconds / 2, () => this.training.saveCheckpoint());
    if (this.script.repeats || this.attempts.length === 1)
      this.#later(problemSeconds, () => this.#interrupt());
  }

  #interrupt(): void {
    const { attempt, training } = this;
    const { problem } = this.script;
    if (training.gpu !== undefined) this.#interruptUnmodified(training.gpu);
    else if (problem === "ownError") training.become("failed");
    else if (problem === "nan") training.become("diverged");
    else if (problem === "gpuFault") {
      attempt.interruption = { cause: "gpuFault", at: now() };
      attempt.host.inject(faultTypes.lostGpu, 0);
      training.failFrom(faultTypes.lostGpu, 0);
    } else {
      attempt.interruption = { cause: "hang", at: now() };
      training.become("hung");
      if (problem === "hangAndFail") this.#later(100, () => training.become("failed"));
      if (problem === "briefHang")
        this.#later(100, () => {
          attempt.interruption = null;
          training.become("training");
        });
    }
  }

  #interruptUnmodified(gpu: number): void {
    const { attempt, training } = this;
    const { problem } = this.script;
    // The job could not have started on a GPU that is lost.
    if (attempt.host.activeFaults.length > 0) return;
    if (problem === "survivedFault") attempt.host.inject(faultTypes.stuckGpu, gpu - 4);
    else if (problem === "logOnly") training.failWith("gpu_ecc");
    else if (problem === "lostGpuHang") {
      attempt.interruption = { cause: problem, at: now() };
      attempt.host.inject(faultTypes.lostGpu, gpu);
      training.linkFault(faultTypes.lostGpu, gpu);
      training.become("hung");
    } else if (problem === "lostAfterTraining") {
      training.become("uploading");
      this.#later(5, () => attempt.host.inject(faultTypes.lostGpu, gpu));
      this.#later(200, () => training.become("completed"));
    } else if (problem === "xidBeforeEnd") {
      attempt.host.inject(faultTypes.stuckGpu, gpu - 4);
      training.linkFault(faultTypes.stuckGpu, gpu - 4);
      this.#later(2, () => training.become("failed"));
    } else {
      training.become("hung");
      this.#later(collectiveTimeoutSeconds, () => {
        attempt.interruption = { cause: "timeout", at: now() };
        training.failWith("collective_timeout");
      });
    }
  }

  /** Only if the same attempt is still running. */
  #later(seconds: number, action: () => void): void {
    const { attempt } = this;
    after(seconds, () => attempt === this.attempt && this.state === "running" && action());
  }

  #onExit(): void {
    const { attempt } = this;
    attempt.endedAt = now();
    attempt.host.jobs -= 1;
    if (this.state !== "running") return;
    const hasFailed = this.training.current.state === "failed" && !this.script.hidesExitCode;
    this.#end(hasFailed && attempt.host.isPowered ? "failed" : "ended");
    if (attempt.host.isPowered) return;
    // Slurm itself requeues the jobs of a node that goes down.
    this.changedAt = now();
    if (this.script.obstacle !== "noRequeue") this.requeue();
  }

  #end(state: "failed" | "ended"): void {
    this.state = state;
    this.isSuspended = false;
    this.#endedAt = now();
  }
}
