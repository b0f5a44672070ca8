import { countIn, type ProgressFormat } from "./reading.ts";

interface CheckpointMessage {
  readonly format: ProgressFormat;
  /** Captures the step. Otherwise, the last printed step is a lower bound. */
  readonly pattern: RegExp;
  /** More is written after the message, synchronously, so the next step proves completion. */
  readonly awaitsStep?: boolean;
}

const messages: readonly CheckpointMessage[] = [
  { format: "megatron", pattern: /successfully saved checkpoint (?:at|from) iteration {1,12}(\d{1,12}) / },
  {
    format: "trainer",
    pattern: /(?:Saving model checkpoint to|weights saved in) \S{0,500}checkpoint-(\d{1,12})\b/,
    awaitsStep: true,
  },
  { format: "torchtitan", pattern: /Finished (?:saving|staging) the checkpoint/ },
  // Since 0.17.1, DeepSpeed prints only the start.
  {
    format: "deepspeed",
    pattern: /\[Torch\] Checkpoint global_step(\d{1,12}) is (?:ready|about to|begin to) /,
    awaitsStep: true,
  },
  {
    format: "nanogpt",
    pattern: /\bsaving checkpoint to |Writing checkpoint at step (\d{1,12})\b/,
    awaitsStep: true,
  },
  { format: "verl", pattern: / - timing_s\/save_checkpoint:/ },
];

export interface CheckpointProgress {
  /** The last completed checkpoint, and how many there have been. */
  readonly checkpointStep: number | null;
  readonly checkpoints: number;
  /** The last one that a finite loss covers. */
  readonly validCheckpointStep: number | null;
}

export interface Checkpoints {
  read(text: string, format: ProgressFormat, step: number | null): void;
  noteStep(step: number): void;
  noteFiniteLoss(step: number): void;
  /** Forgets what lies beyond the step from which another run continues. */
  rewind(step: number): void;
  current(): CheckpointProgress;
}

export function createCheckpoints(): Checkpoints {
  let pending: number | null = null;
  /** It is written in the background. The next save waits for it, which proves completion. */
  let staged: number | null = null;
  let completed: number | null = null;
  let valid: number | null = null;
  let finiteStep = -1;
  /** Of the latest message. Earlier ones come from a lagging copy of the output. */
  let announcedStep = -1;
  let count = 0;
  /** nanoGPT saves after an evaluation, and prints the step only there. */
  let evaluatedStep: number | null = null;

  function cover(): void {
    // A step's loss is computed before its update, so only a later one vouches for the saved weights.
    if (completed !== null && finiteStep > completed) valid = completed;
  }

  function complete(step: number): void {
    if (step !== completed) count++;
    [completed, pending, staged] = [step, null, null];
    cover();
  }

  return {
    read(text, format, lastStep) {
      if (format === "nanogpt")
        evaluatedStep = countIn(text, /\bstep (\d{1,12}): train loss/) ?? evaluatedStep;
      const message = messages.find((message) => message.format === format);
      const match = message?.pattern.exec(text);
      const step = match?.[1] === undefined ? (evaluatedStep ?? lastStep) : Number(match[1]);
      if (!match || step === null || step < announcedStep) return;
      announcedStep = step;
      if (message?.awaitsStep) pending = step;
      else if (match[0].includes("staging")) {
        if (staged !== null && step > staged) complete(staged);
        staged = step;
      } else complete(step);
    },
    noteStep(step) {
      evaluatedStep = null;
      if (pending !== null && step > pending) complete(pending);
    },
    noteFiniteLoss(step) {
      finiteStep = step;
      cover();
    },
    rewind(step) {
      [pending, staged, finiteStep, announcedStep] = [null, null, -1, -1];
      if (valid !== null && valid > step) valid = null;
      if (completed !== null && completed > step) completed = valid;
    },
    current: () => ({ checkpointStep: completed, checkpoints: count, validCheckpointStep: valid }),
  };
}
