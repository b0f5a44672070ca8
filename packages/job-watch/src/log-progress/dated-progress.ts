// core: pure
import type { PrintedProgress } from "@ringrift/diagnosis/internal";
import type { LogProgress } from "@ringrift/protocol/internal";

const maxAdvances = 8;
const maxCheckpoints = 8;
/** Consecutive invalid losses that span this long are no overflow, however rarely the job logs. */
const lastingSeconds = 120;

export type Checkpoint = NonNullable<LogProgress["checkpoint"]>;

interface Advance {
  readonly steps: number;
  readonly seconds: number;
  /** It includes an evaluation or a checkpoint. */
  readonly hasPause: boolean;
}

/** What a log has printed, with the times at which it appeared. */
export interface DatedProgress {
  readonly printed: PrintedProgress | null;
  readonly log: LogProgress | null;
  readonly advances: readonly Advance[];
  /** The latest ones whose time is known, oldest first. */
  readonly checkpoints: readonly Checkpoint[];
  /** When the first of the current invalid losses was written. */
  readonly firstInvalidAt?: number | null;
}

/** @param at When the output since the last call was written; null if that is unknown. */
export function nextDatedProgress(
  before: DatedProgress,
  printed: PrintedProgress,
  at: number | null,
): DatedProgress {
  const { log, printed: old } = before;
  const { step, epoch } = printed;
  const hasMore = (count: "losses" | "checkpoints" | "pauses"): boolean =>
    printed[count] > (old?.[count] ?? 0);
  const steps = stepsBetween(old, printed);
  const lastStepAt = log?.stepAt ?? null;
  const pausedUntil = hasMore("pauses") ? at : (log?.pausedUntil ?? null);
  const advances =
    steps > 0 && at !== null && lastStepAt !== null && at > lastStepAt
      ? [
          ...before.advances.slice(1 - maxAdvances),
          { steps, seconds: at - lastStepAt, hasPause: (pausedUntil ?? 0) >= lastStepAt },
        ]
      : before.advances;
  const checkpoints = hasMore("checkpoints")
    ? withCheckpoint(before.checkpoints, printed, at)
    : before.checkpoints;
  const checkpointAt = (saved: number | null): Checkpoint | null =>
    checkpoints.findLast((one) => one.step === saved) ?? null;
  const lossAt = hasMore("losses") ? at : (log?.lossAt ?? null);
  const firstInvalidAt = firstInvalidTime(before, printed, lossAt);
  const loss = nextLoss(printed, lossAt, firstInvalidAt);
  const isInvalid = typeof loss.loss === "string";
  return {
    printed,
    advances,
    checkpoints,
    firstInvalidAt,
    log: {
      step,
      ...(epoch !== null && { epoch }),
      stepAt: steps > 0 || step !== (old?.step ?? null) ? at : lastStepAt,
      advanced: (log?.advanced ?? 0) + steps,
      ...paceOf(advances),
      ...loss,
      invalidLossSince: isInvalid ? (log?.invalidLossSince ?? at) : null,
      pausedUntil,
      checkpoint:
        printed.checkpointStep === null ? (checkpoints.at(-1) ?? null) : checkpointAt(printed.checkpointStep),
      ...(isInvalid && { validCheckpoint: checkpointAt(printed.validCheckpointStep) }),
    },
  };
}

function firstInvalidTime(
  { printed: old, firstInvalidAt = null }: DatedProgress,
  { losses, invalidLosses }: PrintedProgress,
  lossAt: number | null,
): number | null {
  if (invalidLosses === 0) return null;
  const areAllInvalid = old !== null && invalidLosses - old.invalidLosses >= losses - old.losses;
  return areAllInvalid ? (firstInvalidAt ?? lossAt) : lossAt;
}

function nextLoss(
  { loss, isLossPersistentlyInvalid }: PrintedProgress,
  lossAt: number | null,
  firstInvalidAt: number | null,
): Pick<LogProgress, "loss" | "lossAt" | "unconfirmedLoss"> {
  if (loss === null) return { loss, lossAt: null };
  const hasLasted = lossAt !== null && lossAt - (firstInvalidAt ?? lossAt) >= lastingSeconds;
  if (typeof loss === "number" || isLossPersistentlyInvalid || hasLasted) return { loss, lossAt };
  return { loss: null, lossAt, unconfirmedLoss: loss };
}

function stepsBetween(old: PrintedProgress | null, printed: PrintedProgress): number {
  if (old?.step == null || printed.step === null) return 0;
  const counted = printed.advanced - old.advanced;
  // Several ranks or files can repeat the same steps.
  return printed.epoch === old.epoch ? Math.max(0, Math.min(counted, printed.step - old.step)) : counted;
}

function withCheckpoint(
  known: readonly Checkpoint[],
  { checkpointStep, validCheckpointStep }: PrintedProgress,
  at: number | null,
): readonly Checkpoint[] {
  if (at === null) return known;
  const added = [...new Set([validCheckpointStep, checkpointStep])].flatMap((step) =>
    step === null || known.some((one) => one.step === step) ? [] : { step, at },
  );
  return [...known, ...added].filter(
    ({ step }, index, all) => step === validCheckpointStep || index >= all.length - maxCheckpoints,
  );
}

function paceOf(advances: readonly Advance[]): Pick<LogProgress, "stepSeconds" | "intervalSeconds"> {
  const unpaused = advances.filter(({ hasPause }) => !hasPause);
  const used = unpaused.length > 0 ? unpaused : advances;
  if (used.length === 0) return { stepSeconds: null, intervalSeconds: null };
  const total = (field: "seconds" | "steps"): number => used.reduce((sum, one) => sum + one[field], 0);
  const intervals = used.map(({ seconds }) => seconds).sort((a, b) => a - b);
  return {
    stepSeconds: total("seconds") / total("steps"),
    intervalSeconds: intervals[intervals.length >> 1] ?? null,
  };
}
