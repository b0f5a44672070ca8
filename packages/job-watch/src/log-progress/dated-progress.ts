// core: pure
import type { PrintedProgress } from "@ringrift/diagnosis/internal";
import type { LogProgress } from "@ringrift/protocol/internal";

const maxAdvances = 8;
const maxCheckpoints = 8;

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
  const loss = nextLoss(log, printed, hasMore("losses") ? at : (log?.lossAt ?? null));
  const isInvalid = typeof loss.loss === "string";
  return {
    printed,
    advances,
    checkpoints,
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

function nextLoss(
  log: LogProgress | null,
  { loss, isLossPersistentlyInvalid }: PrintedProgress,
  lossAt: number | null,
): Pick<LogProgress, "loss" | "lossAt"> {
  if (typeof loss === "number" || (loss !== null && isLossPersistentlyInvalid)) return { loss, lossAt };
  // A single overflow leaves the last finite loss in place.
  return loss !== null && typeof log?.loss === "number"
    ? { loss: log.loss, lossAt: log.lossAt }
    : { loss: null, lossAt: null };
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
