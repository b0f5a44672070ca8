import type { Loss } from "@ringrift/protocol/internal";
import { type CheckpointProgress, createCheckpoints } from "./checkpoints.ts";
import { createLossHistory } from "./loss-history.ts";
import type { ProgressFormat, Reading } from "./reading.ts";
import { createStepCounter, type StepCounter } from "./step-counter.ts";

export interface PrintedProgress extends CheckpointProgress {
  readonly format: ProgressFormat;
  /** As printed. Null also between a restart and the next run's first step. */
  readonly step: number | null;
  /** Only if the step restarts in each epoch, or the log has no steps. */
  readonly epoch: number | null;
  /** Cumulative forward steps, across epochs and restarts. It never decreases. */
  readonly advanced: number;
  /** The last one, even a single NaN. */
  readonly loss: Loss | null;
  /** The number of loss readings, so that the caller can date them. */
  readonly losses: number;
  /** After several distinct consecutive steps. */
  readonly isLossPersistentlyInvalid: boolean;
  /** How many of the last loss readings were invalid, so that the caller can judge a slow log by time. */
  readonly invalidLosses: number;
  /** The number of evaluation and checkpoint lines. */
  readonly pauses: number;
}

/** Chooses one of the formats in a log, and follows it. */
export interface RunProgress {
  add(reading: Reading, stream: number, writer: string): void;
  notePause(text: string, stream: number): void;
  skip(stream: number): void;
  restart(stream: number): void;
  advanced(): number;
  current(): PrintedProgress | null;
}

/** The lines of one format and shape. */
interface Series {
  readonly format: ProgressFormat;
  readonly counter: StepCounter;
  readonly countsEpochs: boolean;
  /** Where its step is printed. */
  stream: number;
  /** How far each stream has been read, because copies of the output lag behind each other. Null after a gap. */
  readonly steps: Map<number, number | null>;
  hasLoss: boolean;
  hasMainLoss: boolean;
  /** How often it has advanced since the followed series last did. */
  lead: number;
  /** It alternates with the followed series, so it is not a later stage of the job. */
  isConcurrent: boolean;
}

const maxSeries = 16;
/** Three lines. */
const minIncreases = 2;
/** After this many lines of its own, a later stage replaces even a named format. */
const stageLines = 20;

/** Other frameworks run on DeepSpeed, and print more than it does. */
function priorityOf({ format, hasLoss, hasMainLoss }: Series): number {
  if (format === "generic") return (Number(hasLoss) + Number(hasMainLoss)) / 2;
  return format === "deepspeed" ? 2 : 3;
}

function replaces(series: Series, followed: Series | null): boolean {
  if (series.format === "generic" && series.counter.increases() < minIncreases) return false;
  if (followed === null) return true;
  // Epochs matter only while no steps are printed.
  if (followed.countsEpochs && !series.countsEpochs) return true;
  if (series.countsEpochs && followed.format === "generic") return series.lead > minIncreases;
  if (!series.hasLoss && series.counter.step() === null) return false;
  const difference = priorityOf(series) - priorityOf(followed);
  if (series.hasLoss && !series.isConcurrent && series.lead > stageLines) return true;
  return difference > 0 || (difference === 0 && series.lead > minIncreases);
}

function noteStream({ steps }: Series, stream: number, step: number | null, isRewound: boolean): void {
  if (isRewound) steps.clear();
  if (step !== null) steps.set(stream, Math.max(step, steps.get(stream) ?? 0));
}

export function createRunProgress(): RunProgress {
  const allSeries = new Map<string, Series>();
  const checkpoints = createCheckpoints();
  const counts = { advanced: 0, losses: 0, pauses: 0 };
  let losses = createLossHistory(0);
  let followed: Series | null = null;
  let format: ProgressFormat | null = null;

  function seriesOf(reading: Reading, stream: number): Series {
    const key = reading.shape ?? reading.format;
    let series = allSeries.get(key);
    if (series === undefined) {
      if (allSeries.size >= maxSeries)
        for (const [name, other] of allSeries) if (other !== followed) allSeries.delete(name);
      series = {
        format: reading.format,
        counter: createStepCounter(),
        countsEpochs: reading.countsEpochs === true,
        stream,
        steps: new Map(),
        hasLoss: false,
        hasMainLoss: false,
        lead: 0,
        isConcurrent: false,
      };
      allSeries.set(key, series);
    }
    if (reading.step !== null) series.stream = stream;
    series.hasLoss ||= reading.loss !== null;
    series.hasMainLoss ||= reading.loss !== null && !reading.isPartialLoss;
    return series;
  }

  function follow(series: Series): void {
    // A step that restarts in each epoch, without naming it, does not end an invalid loss.
    const continues = series === followed && series.format === "generic" && typeof losses.last() === "string";
    if (series.format !== "deepspeed" && !continues) losses = createLossHistory(counts.advanced);
    if (followed !== null) followed.isConcurrent = true;
    [followed, format, series.lead] = [series, series.format, 0];
    checkpoints.rewind(series.counter.step() ?? 0);
  }

  function addLoss(reading: Reading): void {
    if (reading.isPartialLoss && followed?.hasMainLoss) return;
    if (!losses.read(reading, counts.advanced)) return;
    counts.losses++;
    const step = reading.lossStep ?? followed?.counter.step() ?? null;
    if (step !== null && typeof reading.loss === "number") checkpoints.noteFiniteLoss(step);
  }

  function advance(steps: number, step: number): void {
    counts.advanced += steps;
    checkpoints.noteStep(step);
    for (const series of allSeries.values()) {
      series.isConcurrent ||= series.lead > 0;
      series.lead = 0;
    }
  }

  function addOther(series: Series, reading: Reading): void {
    if (replaces(series, followed) || (followed === null && reading.isUnmistakable)) follow(series);
    // DeepSpeed and many progress bars leave printing the loss to the script.
    else if (followed?.hasLoss || !replaces(series, null)) return;
    addLoss(reading);
  }

  return {
    add(reading, stream, writer) {
      const series = seriesOf(reading, stream);
      const epoch = series.counter.epoch();
      const move = series.counter.read(reading, writer);
      noteStream(series, stream, reading.step, move === "rewound");
      if (move === "late") return;
      if (series !== followed) {
        if (move !== 0 || reading.step === null) series.lead++;
        return addOther(series, reading);
      }
      // A script can evaluate between epochs without printing anything.
      if (format === "generic" && (move === "rewound" || series.counter.epoch() !== epoch)) counts.pauses++;
      if (move === "rewound") follow(series);
      else if (move > 0) advance(move, reading.step ?? 0);
      addLoss(reading);
    },
    notePause(text, stream) {
      if (followed === null) return;
      counts.pauses++;
      const step = followed.steps.get(stream);
      checkpoints.read(text, followed.format, step === undefined ? followed.counter.step() : step);
    },
    skip(stream) {
      for (const { steps } of allSeries.values()) if (steps.has(stream)) steps.set(stream, null);
    },
    restart(stream) {
      // The order of lines in different streams is unknown.
      for (const [key, series] of allSeries) if (series.stream === stream) allSeries.delete(key);
      if (followed?.stream === stream) [followed, losses] = [null, createLossHistory(counts.advanced)];
    },
    advanced: () => counts.advanced,
    current: () =>
      format && {
        format,
        step: followed?.countsEpochs ? null : (followed?.counter.step() ?? null),
        epoch: (followed?.countsEpochs ? followed.counter.step() : followed?.counter.epoch()) ?? null,
        loss: losses.last(),
        isLossPersistentlyInvalid: losses.isPersistentlyInvalid(),
        invalidLosses: losses.invalidReadings(),
        ...counts,
        ...checkpoints.current(),
      },
  };
}
