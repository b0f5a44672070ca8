import { createProgressReader, type PrintedProgress } from "@ringrift/diagnosis/internal";
import type { Loss } from "@ringrift/protocol/internal";
import { createLogTail, type LogTail } from "./log-tail.ts";

export interface ReachedProgress {
  readonly step: number | null;
  readonly epoch: number | null;
  readonly loss: Loss | null;
}

/** Finds how far a job got in its logs, which are pushed one after another. */
export interface ProgressSearch extends Pick<LogTail, "push"> {
  /** @param runLines The number of lines after the error of an earlier run. */
  endFile(runLines: number | null): void;
  furthest(): ReachedProgress;
}

/** The files share `total`. */
const tailBytes = { min: 16 * 1024, max: 1024 * 1024, total: 8 * 1024 * 1024 };

function read(...streams: readonly string[]): PrintedProgress | null {
  const reader = createProgressReader();
  // The underscore invalidates a number that the end of the file may have cut.
  for (const [stream, text] of streams.entries())
    reader.push(text + (text.endsWith("}") ? "\n" : "_\n"), stream);
  return reader.current();
}

function lastLines(text: string, count: number): string {
  const lines = text.split(/(?<=\n)/);
  return lines.slice(Math.max(0, lines.length - count)).join("");
}

function furthestFirst(a: PrintedProgress, b: PrintedProgress): number {
  const priority = ({ format }: PrintedProgress): number =>
    format === "generic" ? 0 : format === "deepspeed" ? 1 : 2;
  return priority(b) - priority(a) || (b.epoch ?? 0) - (a.epoch ?? 0) || (b.step ?? -1) - (a.step ?? -1);
}

export function createProgressSearch(fileCount: number): ProgressSearch {
  const tail = createLogTail(
    Math.min(tailBytes.max, Math.max(tailBytes.min, Math.floor(tailBytes.total / fileCount))),
  );
  const found: PrintedProgress[] = [];
  /** Trainer's bar and its metrics can be in different files. */
  const trainer = { bars: "", metrics: "" };
  return {
    push: tail.push,
    endFile(runLines) {
      const text = runLines === null ? tail.take() : lastLines(tail.take(), runLines);
      const progress = read(text);
      if (progress !== null) found.push(progress);
      if (progress?.format === "trainer" && progress.step === null) trainer.metrics = text;
      else if (progress === null && text.includes("%|") && text.length > trainer.bars.length)
        trainer.bars = text;
    },
    furthest() {
      const [best] = found.sort(furthestFirst);
      if (best === undefined) return { step: null, epoch: null, loss: null };
      const step =
        best.step ?? (best.format === "trainer" ? read(trainer.bars, trainer.metrics)?.step : null) ?? null;
      // Only the last pipeline stage has the loss, and DeepSpeed leaves it to the script.
      const sources = found.filter(({ format }) => format === best.format || best.format === "deepspeed");
      const loss = sources.find((source) => source.loss !== null)?.loss ?? null;
      return { step, epoch: best.epoch, loss };
    },
  };
}
