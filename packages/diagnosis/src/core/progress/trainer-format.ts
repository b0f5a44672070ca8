import type { ProgressBar } from "./progress-bar.ts";
import { countIn, labelled, lossIn, type Reading } from "./reading.ts";

/** Hugging Face Trainer prints its step in an unnamed bar on stderr, and its loss in a dict on stdout. */
export interface TrainerFormat {
  /** `pause` is a bar inside the training bar. */
  readBar(bar: ProgressBar, stream: number, followsBlank: boolean): Reading | "pause" | null;
  readLine(text: string, stream: number): Reading | null;
  restart(stream: number): void;
}

/** Evaluation and preprocessing bars look the same, so bars are told apart by their total. */
interface SeenBar {
  last: ProgressBar;
  readonly stream: number;
  /** The highest count since it was at 0. srun passes on the bars of several nodes in blocks. */
  highest: number;
  /** Where it was last erased and redrawn to print a line, and the distance from the time before. */
  printedAt: number;
  printInterval: number;
}

/** Messages that Transformers prints only while it prepares or runs a training loop. */
const trainingSigns =
  /\* Running training \*|in _inner_training_loop|tokenizer has new PAD|max_steps is given, it will override|is incompatible with gradient checkpointing|`loss_type=None` was set|Could not estimate the number of tokens|same value as `TrainingArguments.output_dir`/;
const metricsLoss = labelled(/['"]loss['"]:/);
const mayBeTrainer = new RegExp(`\\{|steps = |${trainingSigns.source}`);
const maxBars = 8;

const isOpen = (bar: SeenBar | null): boolean => bar !== null && bar.last.count !== bar.last.total;

/** A resumed run draws 0 before it jumps to its checkpoint. */
function stepOf({ last }: SeenBar): Reading | null {
  return last.count === 0 ? null : { format: "trainer", step: last.count, loss: null };
}

/** By default, Trainer leaves NaN out of the mean, which becomes 0. Reinforcement learning can have a real 0. */
function lossOf(metrics: string): Reading["loss"] {
  const loss = lossIn(metrics, metricsLoss);
  return loss === 0 && /'grad_norm': '?nan/.test(metrics) && !metrics.includes("'reward'") ? "NaN" : loss;
}

export function createTrainerFormat(isTrainer: () => boolean): TrainerFormat {
  const bars = new Map<number | null, SeenBar>();
  let latest: SeenBar | null = null;
  /** The last bar that was not drawn inside another one. */
  let outer: SeenBar | null = null;
  let training: SeenBar | null = null;
  /** Otherwise, the next bar replaces `training`. */
  let isConfirmed = false;
  let isDrawnSinceMetrics = false;
  let announcedTotal: number | null = null;
  let hasSign = false;
  let lastMetrics = "";
  let hasCopies = false;
  /** The steps at which the last two blocks of metrics arrived. */
  let arrivals = { previous: 0, last: 0 };

  function remember(bar: ProgressBar, stream: number): SeenBar {
    const known = bars.get(bar.total);
    if (known !== undefined) return known;
    if (bars.size >= maxBars)
      for (const [total, seen] of bars) if (seen !== training && seen !== outer) bars.delete(total);
    const seen = { last: bar, stream, highest: 0, printedAt: 0, printInterval: 0 };
    bars.set(bar.total, seen);
    // Reading can begin during an evaluation.
    if (outer !== null && bar.count > 0 && bar.elapsedSeconds > outer.last.elapsedSeconds && !isConfirmed)
      outer = seen;
    return seen;
  }

  function confirm(bar: SeenBar): void {
    [training, outer, isConfirmed] = [bar, bar, true];
  }

  /** Trainer prints every `logging_steps`, which shows on stderr while stdout is still buffered. */
  function notePrint(bar: SeenBar): void {
    // The summary. Any later bar is an evaluation.
    if (bar === training && !isOpen(bar)) confirm(bar);
    const interval = bar.last.count - bar.printedAt;
    if (interval === 0 || !isOpen(bar)) return;
    if (interval === bar.printInterval) confirm(bar);
    [bar.printedAt, bar.printInterval] = [bar.last.count, interval];
  }

  function mayBeTraining(bar: SeenBar): boolean {
    if (isConfirmed || announcedTotal !== null || bar !== outer || bar.last.count === 0) return false;
    return hasSign || isTrainer();
  }

  /** Buffered metrics can arrive during an evaluation, or after the end. */
  function barOfMetrics(stream: number): SeenBar | undefined {
    const isAdjacent = isOpen(latest) && latest?.stream === stream;
    if (isConfirmed) return isAdjacent && !isDrawnSinceMetrics ? (latest ?? undefined) : undefined;
    const printed = [...bars.values()].find(({ printedAt }) => printedAt > 0);
    return printed ?? (isOpen(outer) || latest?.stream === stream ? (outer ?? undefined) : undefined);
  }

  function readMetrics(metrics: string, stream: number): Reading {
    const bar = barOfMetrics(stream);
    const isNewBar = bar !== undefined && bar !== training && bar.last.count > 0;
    if (bar !== undefined && bar.last.count > 0) confirm(bar);
    const loss = lossOf(metrics);
    if (training !== null && training.highest !== arrivals.last)
      arrivals = { previous: Math.min(arrivals.last, training.highest), last: training.highest };
    // Every node prints the metrics.
    hasCopies ||= metrics === lastMetrics && typeof loss === "number";
    [lastMetrics, hasSign, isDrawnSinceMetrics, latest] = [metrics, true, false, null];
    const printed =
      training === null
        ? countIn(
            metrics,
            /['"](?:global_step(?:\/max_steps)?|step|current_steps)['"]: ['"]?(\d{1,12})(?![\d.e])/,
          )
        : null;
    const schedule = metrics.match(/['"](?:epoch|learning_rate)['"]: [^,}]{1,30}/g)?.slice(0, 2);
    return {
      format: "trainer",
      step: isNewBar ? bar.last.count : printed,
      loss,
      lossStep: printed ?? arrivals.previous + 1,
      id: `${schedule} ${printed ?? (hasCopies ? "" : training?.last.count)}`,
    };
  }

  /** A run of fewer than `logging_steps` prints only a summary. Its `train_loss` is the mean of the whole run. */
  function readSummary(runtimeSeconds: number): Reading | null {
    const bar = [...bars.values()].find(
      ({ last }) => Math.abs(last.elapsedSeconds - runtimeSeconds) <= 1 + runtimeSeconds / 50,
    );
    if (bar === undefined || isConfirmed) return { format: "trainer", step: null, loss: null };
    confirm(bar);
    return stepOf(bar);
  }

  function readSign(): Reading | null {
    hasSign = true;
    if (outer === null || !isOpen(outer) || !mayBeTraining(outer)) return null;
    training = outer;
    return stepOf(outer);
  }

  return {
    readBar(bar, stream, followsBlank) {
      const seen = remember(bar, stream);
      if (bar.count > 0 && bar.count < seen.highest) return null;
      seen.highest = bar.count;
      // A bar can also end by being erased.
      if (!isOpen(outer) || (followsBlank && bar.count === 0)) outer = seen;
      seen.last = bar;
      latest = seen;
      if (followsBlank && bar.count > 0) notePrint(seen);
      if (bar.total === announcedTotal) confirm(seen);
      else if (seen !== training && mayBeTraining(seen)) training = seen;
      if (seen !== training) return training === null ? null : "pause";
      isDrawnSinceMetrics = true;
      return stepOf(seen);
    },
    readLine(text, stream) {
      if (!mayBeTrainer.test(text)) return null;
      const metrics = text.slice(text.indexOf("{") + 1, text.lastIndexOf("}") + 1);
      if (
        /['"]loss['"]: /.test(metrics) &&
        /['"]learning_rate['"]: /.test(metrics) &&
        /['"]epoch['"]: /.test(metrics)
      )
        return readMetrics(metrics, stream);
      const runtimeSeconds = countIn(metrics, /'train_runtime': '?(\d[\d.e+]{0,24})/);
      if (runtimeSeconds !== null) return readSummary(runtimeSeconds);
      if (trainingSigns.test(text)) return readSign();
      announcedTotal = countIn(text, /Total (?:optimization )?steps = (\d[\d,]{0,14})/) ?? announcedTotal;
      return null;
    },
    restart(stream) {
      if (outer?.stream !== stream) return;
      bars.clear();
      [latest, outer, training, announcedTotal] = [null, null, null, null];
      [isConfirmed, hasSign] = [false, false];
    },
  };
}
