import { createEpochBars } from "./epoch-bars.ts";
import { type LossField, lossFieldIn } from "./loss-field.ts";
import { epochIn, positionIn } from "./position.ts";
import type { ProgressBar } from "./progress-bar.ts";
import type { Reading } from "./reading.ts";

/** Reads the counters and losses of any logger in one stream. `pause` is an evaluation or other work. */
export interface GenericFormat {
  readLine(line: string): Reading | "pause" | null;
  readBar(bar: ProgressBar): Reading | "pause" | null;
  readUnnamedBar(bar: ProgressBar): Reading | null;
}

const evaluation = /(?<![a-z/_])(?:e?val|valid|(?:validat|evaluat|test|predict)\w{0,4}|dev|sanity)(?![a-z])/i;
const otherWork = new RegExp(
  `${evaluation.source}|(?<![a-z/_])(?:best|final|(?:sav|(?:down)?load)(?:ed|ing)|resum\\w{1,3}|packets?|wandb|(?<!train |training )set(?=: ))(?![a-z])`,
  "i",
);
/** Not the name of a logger or file, which is on every line. */
const training = /(?<![\w./[])train(?:ing)?(?![\w\]]|\.\w|:\d| [-|] INFO)/i;
const optimization = /loss(?! scal)|\b(?:lr|learning[ _]rate)\b/i;
const epochStart = /(?<!(?:of|ed|end) )\bepoch[ :#[]{1,4}\d(?:[\d/ ]|of){0,16}(?:begin|start)?\W{0,80}$/i;
const maxLength = 4000;

/** A labelled step with a loss that was measured. One in a configuration has few digits. */
function isUnmistakable({ countsEpochs, shape, epoch }: Reading, { loss, preference }: LossField): boolean {
  const isLabelled = !countsEpochs && (!shape?.startsWith("/") || epoch != null);
  return isLabelled && preference !== null && /\.\d{3}/.test(String(loss));
}

export function createGenericFormat(): GenericFormat {
  /** The last counter without a loss, to which the following losses belong, and the best name among them. */
  let heading: { readonly reading: Reading; preference?: number } | null = null;
  /** Of the last heading that got a loss. Empty if losses are on the line of their counter. */
  let blockShape: string | undefined;
  let announcedEpoch: number | null = null;
  let isEvaluating = false;
  let loop: Reading | null = null;
  let columns: readonly string[] = [];
  const epochBars = createEpochBars();
  /** The lines of the losses have a counter, which says more than an unnamed bar. */
  let hasCounter = false;
  let unnamedBar: Reading | null = null;

  /** Rewrites a table's row as `name: value`, with the names from its header or its first column. */
  function withNames(line: string): string {
    if (columns.length === 0 && /[:=]/.test(line)) return line;
    const cells = line
      .replace(/\b(train|val|valid|test)(?:ing|ation)? (?=[a-z])/gi, "$1_")
      .match(/[^\s,|]+/g);
    if (/^\W{0,9}(?:epoch|step|iter)\w{0,5}[\s,|].*loss/i.test(line) && !/[:=]|\b\d/.test(line))
      columns = cells ?? [];
    else if (cells?.length === columns.length && !/[a-z]{4}/i.test(line.replace(/infinity/gi, "")))
      return cells.map((cell, at) => `${columns[at]}: ${cell}`).join(", ");
    return cells?.length === 2 && line.startsWith("|") ? cells.join(": ") : line;
  }

  /** An evaluation can print the same lines as the training loop, with a smaller total. */
  function inLoop(reading: Reading): Reading | "pause" {
    const { total = null, epoch = null, step, loss } = reading;
    const isShorter = (total ?? Number.POSITIVE_INFINITY) < (loop?.total ?? 0);
    const isPause = isShorter && (epoch === null ? isEvaluating : epoch === loop?.epoch);
    isEvaluating &&= isPause && (step ?? 0) + 1 < (total ?? 0);
    if (isPause) return "pause";
    if (total !== null) loop = reading;
    if (loss !== null) [heading, blockShape] = [null, blockShape ?? ""];
    return reading;
  }

  function readHeading(text: string, reading: Reading): Reading | "pause" | null {
    const { countsEpochs, step, epoch, shape } = reading;
    const isTraining = optimization.test(text) || (epoch !== null && blockShape === undefined);
    // A fraction with nothing else on its line heads a block.
    if (shape?.startsWith("/") && !isTraining && /[a-z]/i.test(text)) return null;
    if (countsEpochs && epochStart.test(text)) [announcedEpoch, loop] = [step, null];
    if (inLoop(reading) === "pause") return "pause";
    heading = { reading };
    return !countsEpochs && (isTraining || shape === blockShape) ? reading : null;
  }

  function readBlockLoss(field: ReturnType<typeof lossFieldIn>): Reading | null {
    if (heading === null || field?.preference == null || (isEvaluating && !field.isTraining)) return null;
    if (field.preference > (heading.preference ?? field.preference)) return null;
    [heading.preference, blockShape] = [field.preference, heading.reading.shape];
    return { ...heading.reading, loss: field.loss };
  }

  function lossOfBar(field: LossField | null, position: Reading | null): Reading | null {
    if (field === null) return null;
    const { loss, preference, isTraining } = field;
    hasCounter ||= position !== null && (!position.countsEpochs || announcedEpoch === null);
    if (hasCounter || preference === null || (isEvaluating && !isTraining)) return null;
    epochBars.noteLoss(loss);
    return unnamedBar && { ...unnamedBar, loss };
  }

  return {
    readLine(line) {
      if (line.length > maxLength || line.includes("%|")) return null;
      const text = withNames(line);
      const otherAt = otherWork.exec(text)?.index;
      const field = lossFieldIn(text, otherAt);
      const position = positionIn(text, field?.index);
      const at = position?.index ?? -1;
      if (otherAt !== undefined && (field === null || (otherAt < at && at < field.index))) {
        isEvaluating ||= evaluation.test(text);
        return position === null ? null : "pause";
      }
      isEvaluating &&= !training.test(text);
      const ofBar = lossOfBar(field, position);
      if (ofBar || position === null) return ofBar ?? readBlockLoss(field);
      const reading = position.epoch === null ? { ...position, epoch: announcedEpoch } : position;
      if (field === null) return readHeading(text, reading);
      const isPartialLoss = field.preference === null;
      return inLoop({
        ...reading,
        loss: field.loss,
        isPartialLoss,
        isUnmistakable: isUnmistakable(reading, field),
      });
    },
    readUnnamedBar(bar) {
      const loss = hasCounter ? null : epochBars.read(bar);
      if (loss === null) return null;
      const { count: step, total } = bar;
      unnamedBar = {
        format: "generic",
        shape: "bar",
        step,
        total,
        epoch: announcedEpoch,
        loss,
        lossWindow: 1,
      };
      return unnamedBar;
    },
    /** A bar over batches that is named after training, or shows a training loss. */
    readBar({ label, count: step, total, unit, metrics }) {
      if (!/^(?:it|iters?|steps?|batch(?:es)?|)$/.test(unit) || otherWork.test(label)) return null;
      const epoch = epochIn(label);
      if (epoch === null && /epoch/i.test(label)) return null;
      const loss = lossFieldIn(`${label}, ${metrics}`)?.loss ?? null;
      if (
        loss === null &&
        epoch === null &&
        !/^(?:train(?:ing)?(?: progress)?|steps|iteration):$/i.test(label)
      )
        return null;
      const shape = `bar ${/[a-z]{1,20}/i.exec(label)}`;
      return inLoop({
        format: "generic",
        shape,
        step,
        total,
        epoch: epoch ?? announcedEpoch,
        loss,
        lossWindow: 1,
      });
    },
  };
}
