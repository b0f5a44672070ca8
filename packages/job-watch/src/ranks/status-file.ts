// core: pure
import {
  type Loss,
  maskJobError,
  plainText,
  type RankPhase,
  type RankProgress,
} from "@ringrift/protocol/internal";

/** Bytes of a file that `ringrift.py` keeps. Newer versions may make it longer. */
export const statusFileBytes = 512;

/** What a process says of itself. Times are seconds since 1970. */
export interface RankStatus {
  /** As the process sees itself: in a container that is another one. */
  readonly pid: number;
  /** With the pid it names one process for ever. */
  readonly startTicks: number;
  readonly rank: number | null;
  readonly world: number | null;
  /** Null until it begins its first loop. */
  readonly progress: RankProgress | null;
  /** When it last said something new of its phase. */
  readonly phaseAt: number;
  /** A person gives it its work, as in a notebook. */
  readonly isInteractive: boolean;
  /** Whether torch.distributed has joined it with other ranks. */
  readonly isInGroup: boolean;
  /** Whether it waits for its loader to begin a loop. */
  readonly opensLoader: boolean;
  /** Whether `watch` asks the loader for a batch. Between two steps of a library, other code may run too. */
  readonly asksLoader: boolean;
  /** Null while it runs, and for one that was killed. The text is empty where all went well. */
  readonly end: { readonly at: number; readonly text: string } | null;
}

/** By their numbers in the file, which stay for ever. */
const phases: readonly RankPhase[] = ["starting", "data", "step", "checkpoint", "evaluation", "done"];
const stateAt = 32;
const numbers = 19;
/** Step and time. Older clients leave both 0. */
const validCheckpointAt = 192;
/** Cumulative loader seconds, and the time of the step that they belong to. Older clients leave both 0. */
const loaderAt = 208;
const textAt = 256;
/** The bits of this byte are 0 in files of older writers. */
const flagsAt = 184;
const flags = { hasNoLoop: 1, isInteractive: 2, isOfLibrary: 4, isInGroup: 8, opensLoader: 16 } as const;

/**
 * Reads the file of a rank; null where it is none, or was read while it was written.
 *
 * @param bootedAt When the clock of the file was at 0: the kernel's monotonic one, which all
 *   processes of a host share.
 */
export function parseStatusFile(bytes: Buffer, bootedAt: number): RankStatus | null {
  if (bytes.length < statusFileBytes || bytes.toString("latin1", 0, 8) !== "RINGRIFT") return null;
  const all = Array.from({ length: numbers }, (_, index) => bytes.readDoubleLE(stateAt + index * 8));
  const [sequence, step, stepAt, steps, phase, phaseAt, mean, longest, own, checkpoint, evaluation] = all;
  const [loss, lossAt, savedStep, savedAt, pausedUntil, end, endAt, sequenceAfter] = all.slice(11);
  if (sequence === 0 || sequence !== sequenceAfter) return null;
  const time = (value: number | undefined): number | null => {
    const known = positive(value);
    return known === null ? null : Math.round((bootedAt + known) * 1000) / 1000;
  };
  const phaseTime = time(phaseAt);
  if (phaseTime === null) return null;
  const saved = (step: number | undefined, when: number | undefined): RankProgress["checkpoint"] => {
    const at = time(when);
    return at === null ? null : { step: positive(step) ?? 0, at };
  };
  const [validStep, validAt] = [0, 8].map((offset) => bytes.readDoubleLE(validCheckpointAt + offset));
  const endTime = time(endAt);
  const lossTime = time(lossAt);
  const isValid = Number.isFinite(loss);
  const has = (flag: keyof typeof flags): boolean => (bytes.readUInt8(flagsAt) & flags[flag]) !== 0;
  const status = {
    pid: bytes.readUInt32LE(12),
    rank: notBelow(0, bytes.readInt32LE(16)),
    world: notBelow(1, bytes.readInt32LE(20)),
    startTicks: Number(bytes.readBigUInt64LE(24)),
    progress: {
      step: positive(step) ?? 0,
      stepAt: time(stepAt),
      steps: Math.floor(positive(steps) ?? 0),
      phase: phases[phase ?? 0] ?? "step",
      phaseAt: phaseTime,
      stepSeconds: duration(mean),
      longestStepSeconds: duration(longest),
      ownSeconds: duration(own),
      ...loaderTime(bytes, stepAt),
      longestCheckpointSeconds: duration(checkpoint),
      longestEvaluationSeconds: duration(evaluation),
      pausedUntil: time(pausedUntil),
      loss: lossTime === null ? null : lossOf(loss ?? Number.NaN),
      invalidLossSince: isValid ? null : lossTime,
      checkpoint: saved(savedStep, savedAt),
      ...(!isValid && lossTime !== null && validAt !== 0 && { validCheckpoint: saved(validStep, validAt) }),
    },
    end: end === 0 || endTime === null ? null : { at: endTime, text: endText(bytes) },
    phaseAt: phaseTime,
    isInteractive: has("isInteractive"),
    opensLoader: has("opensLoader"),
    isInGroup: has("isInGroup"),
    asksLoader: phases[phase ?? 0] === "data" && !has("isOfLibrary"),
  };
  return has("hasNoLoop") ? { ...status, progress: null } : status;
}

/** The counter is -1 during an unmarked evaluation. It lies outside the sequence numbers, so it has its own time. */
function loaderTime(bytes: Buffer, stepAt: number | undefined): Pick<RankProgress, "loaderSeconds"> {
  const seconds = bytes.readDoubleLE(loaderAt);
  const isCurrent = stepAt !== 0 && bytes.readDoubleLE(loaderAt + 8) === stepAt;
  return isCurrent && !Number.isNaN(seconds) ? { loaderSeconds: duration(seconds) } : {};
}

/** The file holds NaN for what is unknown. */
function positive(value: number | undefined): number | null {
  return value !== undefined && value >= 0 && value < Number.MAX_SAFE_INTEGER ? value : null;
}

function duration(value: number | undefined): number | null {
  const known = positive(value);
  return known === null ? null : Math.round(known * 10_000) / 10_000;
}

function notBelow(least: number, value: number): number | null {
  return value < least ? null : value;
}

function lossOf(value: number): Loss {
  return Number.isFinite(value) ? value : (String(value) as Loss);
}

function endText(bytes: Buffer): string {
  const end = bytes.indexOf(0, textAt);
  return plainText(maskJobError(bytes.toString("utf8", textAt, end === -1 ? statusFileBytes : end)));
}
