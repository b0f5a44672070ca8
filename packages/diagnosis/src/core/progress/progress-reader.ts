import { type LogLine, parseLine } from "../scan/log-line.ts";
import { restartPhrases } from "../scan/progress.ts";
import { createGenericFormat, type GenericFormat } from "./generic-format.ts";
import { createLineSplitter, type LineSplitter } from "./line-splitter.ts";
import { createLoopTracker, type LoopPosition } from "./loop-position.ts";
import { readLightningBar, readNamedLine } from "./named-formats.ts";
import { type ProgressBar, parseRichBar, parseTqdmBar } from "./progress-bar.ts";
import type { Reading } from "./reading.ts";
import { createRunProgress, type PrintedProgress } from "./run-progress.ts";
import { createTrainerFormat } from "./trainer-format.ts";

export interface ProgressReader {
  /**
   * Reads any chunk of one stream. An unterminated line waits, except for a complete progress bar.
   * @param stream Tells the files of one job apart. Only the first 64 are read.
   */
  push(text: string, stream?: number): void;
  /** Bytes were skipped: discards the partial line before and after the gap. */
  skip(stream?: number): void;
  current(): PrintedProgress | null;
  position(): LoopPosition;
}

export interface ProgressHints {
  /** Whether the job is known to run Hugging Face Trainer. Called for each unnamed bar that nothing else explains. */
  readonly isTrainer?: () => boolean;
}

const maxStreams = 64;
const runStart = new RegExp(
  [
    ...restartPhrases,
    "\\* Running training \\*",
    "> initializing torch distributed",
    "Training starts at step",
    "tokens per iteration will be",
  ].join("|"),
);
/** Saves normalizing the lines that no format can use. */
const relevant = new RegExp(
  `^[ |]{0,9}\\d+[ \t,|]|^\\W{0,9}\\d+ ?/|entropy|loss|step|iter|epoch|batch|test|/s|s/|%\\||checkpoint|val|sav|train|token|TPU |${runStart.source}`,
  "i",
);
const pause =
  /(?<![a-z])(?:eval(?:uat|[ _:])|validat|val[ _/-]|sanity check|testing|sav(?:ing|ed)|checkpoint(?!ing))/i;
/** Step lines of verl and nanoGPT. Other formats can repeat validation metrics on every line. */
const pauseInStep =
  /timing(?:_s)?\/(?:testing|save_checkpoint):|\/\d{1,12} val_loss:|\d: train loss \S{1,20} val loss/;

/** Reads the step, loss and checkpoints from the output of one job, in linear time and bounded memory. */
export function createProgressReader({ isTrainer = () => false }: ProgressHints = {}): ProgressReader {
  const splitters = new Map<number, LineSplitter>();
  const generics: (GenericFormat | undefined)[] = [];
  const genericOf = (stream: number): GenericFormat => (generics[stream] ??= createGenericFormat());
  const run = createRunProgress();
  const loop = createLoopTracker(run.advanced);
  const trainer = createTrainerFormat(isTrainer);
  let isLightning = false;
  /** verl prints generated text, in which any word can occur. */
  let isVerl = false;

  function readBar(bar: ProgressBar, stream: number, followsBlank: boolean): Reading | "pause" | null {
    isLightning ||= bar.metrics.includes("v_num");
    if (isLightning && /\bEpoch \d{1,9}[: ]{1,3}$/.test(bar.label)) return readLightningBar(bar);
    const isUnnamed = bar.label === "" && bar.metrics === "" && bar.unit === "it" && bar.total !== null;
    if (!isUnnamed) return genericOf(stream).readBar(bar);
    return trainer.readBar(bar, stream, followsBlank) ?? genericOf(stream).readUnnamedBar(bar);
  }

  function readText({ text, body }: LogLine, stream: number): Reading | "pause" | null {
    const named = readNamedLine(text);
    if (named !== null) {
      isVerl = named.format === "verl";
      return named;
    }
    const rich = parseRichBar(body);
    if (rich !== null) return readLightningBar(rich);
    if (runStart.test(text)) {
      run.restart(stream);
      trainer.restart(stream);
      [generics[stream], isVerl] = [undefined, false];
    }
    isLightning ||= text.includes("TPU available: ");
    return trainer.readLine(text, stream) ?? (isVerl ? null : genericOf(stream).readLine(body));
  }

  function read(line: LogLine, stream: number, followsBlank: boolean): void {
    const bar = parseTqdmBar(line.body);
    const reading = bar === null ? readText(line, stream) : readBar(bar, stream, followsBlank);
    // A bar's prefix precedes its carriage return.
    if (reading !== null && reading !== "pause")
      run.add(reading, stream, bar === null ? `${stream} ${line.writer}` : `${stream} `);
    loop.read(line.text, reading === "pause" ? null : reading);
    if (reading === "pause" || (reading === null && !isVerl ? pause : pauseInStep).test(line.text))
      run.notePause(line.text, stream);
  }

  function splitterOf(stream: number): LineSplitter | undefined {
    if (splitters.has(stream) || splitters.size >= maxStreams) return splitters.get(stream);
    let followsBlank = false;
    const splitter = createLineSplitter((raw) => {
      const isBlank = raw.trim() === "";
      if (!isBlank) loop.countLine();
      if (relevant.test(raw)) read(parseLine(raw, 0), stream, followsBlank);
      followsBlank = raw.length > 20 && isBlank;
    });
    splitters.set(stream, splitter);
    return splitter;
  }

  return {
    push: (text, stream = 0) => splitterOf(stream)?.push(text),
    skip(stream = 0) {
      splitterOf(stream)?.skip();
      run.skip(stream);
      // The gap can hide a heading, or the start of an evaluation.
      generics[stream] = undefined;
    },
    current: run.current,
    position: loop.current,
  };
}
