import { now } from "@ringrift/health-server/test-kit";
import type { NodeRank, NodeRun } from "@ringrift/protocol";
import type { JobOutcome } from "@ringrift/protocol/internal";
import type { FaultType } from "./faults.ts";

/** What Slurm reports after each kind of exit. */
const finalStates = {
  failed: "failed",
  canceled: "cancelled",
  completed: "completed",
  requeued: null,
} as const;
type Exit = keyof typeof finalStates;

export type JobState = "training" | "hung" | "diverged" | "slow" | "largerBatch" | "uploading" | Exit;

/** A Slurm job with two ranks on one host. */
export class TrainingJob {
  readonly id: string;
  readonly user: string;
  node: string;
  /** Only for a job in the simulated queue. */
  requeue: JobOutcome["requeue"];
  /** The GPU of rank 0. Only for an unmodified job, whose progress is in its log and its GPU load. */
  gpu: number | undefined;
  hidesExitCode = false;
  ras: "advancing" | "equal" | undefined;
  readonly history: { readonly state: JobState; readonly at: number }[] = [{ state: "training", at: now() }];
  #startedAt = now();
  #checkpoint: JobOutcome["checkpoint"] = null;
  #faults: JobOutcome["faults"] = [];
  #logs: JobOutcome["logs"] = [];
  #firstPid = 10;
  readonly #onEnd: (outcome: JobOutcome) => void;

  constructor(number: number, node: string, onEnd: (outcome: JobOutcome) => void) {
    this.id = String(100 + number);
    this.user = `user${number % 2}`;
    this.node = node;
    this.#onEnd = onEnd;
  }

  get current(): TrainingJob["history"][number] {
    return this.history.at(-1) as TrainingJob["history"][number];
  }

  get isRunning(): boolean {
    return !(this.current.state in finalStates);
  }

  become(state: JobState): void {
    if (!this.isRunning) return;
    this.history.push({ state, at: now() });
    if (!this.isRunning) this.#onEnd(this.#outcome(finalStates[state as Exit]));
  }

  failFrom(type: FaultType, index: number): void {
    this.linkFault(type, index);
    this.failWith("cuda_error");
  }

  /** @param rule The log rule that its output matches. */
  failWith(rule: string): void {
    this.#logs = [[{ rule, line: 1, rank: 0 }]];
    this.become("failed");
  }

  linkFault({ kind, component, text }: FaultType, index: number): void {
    const [subject, name] = component(index);
    this.#faults = [
      { kind, subject, severity: "critical", summary: `${name} ${text}`, at: now(), link: "gpu", rank: 0 },
    ];
  }

  saveCheckpoint(): void {
    this.#checkpoint = { step: this.history.length, at: now() };
  }

  /** Slurm starts the next attempt. */
  startOn(node: string): void {
    this.node = node;
    this.history.push({ state: "training", at: now() });
    this.#startedAt = now();
    this.#checkpoint = null;
    this.#faults = [];
    this.#logs = [];
    this.#firstPid += 2;
  }

  /** The attempt fails, and its launcher starts the next one. */
  restart(): void {
    if (!this.isRunning) return;
    this.#onEnd(this.#outcome(null));
    this.history.push({ state: "failed", at: now() }, { state: "training", at: now() });
    this.#startedAt = now();
  }

  run(): NodeRun {
    const ranks = [0, 1].map((rank) => this.#rank(rank));
    return {
      ...this.#owner(),
      command: "train.py",
      seenAt: now(),
      startedAt: this.#startedAt,
      world: 2,
      ranks,
      ...(this.gpu !== undefined && this.#withoutInstrumentation(ranks, this.gpu)),
      ...(this.ras && this.#withRas(ranks, this.ras)),
      ...(this.requeue && { requeue: { ...this.requeue, target: this.id } }),
    };
  }

  /** The finding arrives 25 s after the job counts as stuck. */
  #withRas(ranks: readonly NodeRank[], state: "advancing" | "equal"): Pick<NodeRun, "ranks" | "ras"> {
    const isQueried = this.current.state === "hung" && now() - this.current.at >= 85;
    return {
      ranks: ranks.map((rank) => ({ ...rank, allowsRas: true })),
      ras: { addresses: [], ...(isQueried && { finding: { state } }) },
    };
  }

  #withoutInstrumentation(ranks: readonly NodeRank[], gpu: number): Pick<NodeRun, "ranks" | "log"> {
    const { step = 0, stepAt = null } = ranks[0]?.progress ?? {};
    const { state, at } = this.current;
    const loads = state === "hung" ? (["idle", "weak"] as const) : [];
    return {
      ranks: ranks.map((rank, index) => ({
        ...rank,
        startedAt: this.#startedAt,
        gpu: `0000:${index + 1}${gpu}:00.0`,
        progress: null,
        load: { kind: state === "uploading" ? "idle" : (loads[index] ?? "full"), at, usualWatts: 600 },
      })),
      log: {
        ...{ step, stepAt, advanced: step, stepSeconds: 1, intervalSeconds: 1, loss: 2, lossAt: stepAt },
        ...{ invalidLossSince: null, pausedUntil: null, checkpoint: this.#checkpoint },
      },
    };
  }

  #owner(): JobOutcome["job"] {
    return { kind: "slurm", id: this.id, name: `run-${this.id}`, user: this.user };
  }

  /** Of the current attempt. */
  #secondsIn(wanted: JobState): number {
    return this.history.reduce(
      (sum, { state, at }, index) =>
        sum + (state === wanted && at >= this.#startedAt ? (this.history[index + 1]?.at ?? now()) - at : 0),
      0,
    );
  }

  #rank(rank: number): NodeRank {
    const { state, at } = this.current;
    const stepAt = state === "hung" || state === "uploading" ? at : now();
    const slowSeconds = this.#secondsIn("slow");
    const steps = Math.floor(stepAt - this.#startedAt - (slowSeconds + this.#secondsIn("largerBatch")) / 2);
    const progress: NodeRank["progress"] = {
      ...{
        step: steps,
        steps,
        stepAt,
        phaseAt: stepAt,
        stepSeconds: 1,
        longestStepSeconds: 1,
        ownSeconds: 0.1,
      },
      ...{
        longestCheckpointSeconds: null,
        longestEvaluationSeconds: null,
        pausedUntil: null,
        checkpoint: this.#checkpoint,
      },
      loaderSeconds: 0.1 * (stepAt - this.#startedAt) + (rank === 1 ? 0.45 : -0.05) * slowSeconds,
      phase: state === "hung" && rank === 1 ? "data" : "step",
      loss: state === "diverged" ? "NaN" : 2,
      invalidLossSince: state === "diverged" ? at : null,
    };
    return {
      pid: this.#firstPid + rank,
      rank,
      gpu: null,
      process: "running",
      processAt: this.#startedAt,
      load: null,
      progress,
    };
  }

  #outcome(state: (typeof finalStates)[Exit]): JobOutcome {
    const last = this.history.at(-2);
    const stepAt = last?.state === "hung" ? last.at : now();
    const step = Math.floor(stepAt - this.#startedAt);
    return {
      ...{ nodeId: this.node, job: this.#owner(), gpus: 2, ranks: 2, world: 2, rankIds: [0, 1] },
      ...{ startedAt: this.#startedAt, firstExitAt: now(), endedAt: now(), lastSeenAt: now() - 1 },
      ...{
        first: null,
        step: null,
        loss: null,
        checkpoint: this.#checkpoint,
        faults: this.#faults,
        logs: this.#logs,
      },
      ...(this.requeue && {
        requeue: this.requeue,
        ...(this.gpu === undefined ? { step } : { log: { step } }),
      }),
      failed: state === "cancelled" ? null : state !== "completed",
      scheduler: state && { state: state === "failed" && this.hidesExitCode ? "completed" : state },
      output: "read",
    };
  }
}
