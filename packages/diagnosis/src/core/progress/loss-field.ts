import type { Loss } from "@ringrift/protocol/internal";
import { labelled, parseLoss } from "./reading.ts";

export interface LossField {
  readonly loss: Loss;
  readonly index: number;
  /** The position of its name in `names`. Null for any other name, such as `seg_loss`. */
  readonly preference: number | null;
  /** Its name includes "train". */
  readonly isTraining: boolean;
}

/** Captures the middle, start and end of a name, and the value. A word before a plain "loss" belongs to the name. */
const field = new RegExp(
  labelled(
    /(loss|xent|cross[ _]?entropy(?!_?loss))(?<=([\w/.-]{1,60}|\b[a-z]{1,20}\.? |)(?:loss|xent|cross[ _]?entropy))([\w/]{0,30}(?: train|[ ,{(:]{1,3}(?:total|overall)| ?\(\w{1,12}\))?)(?: (?:at|after|for|in) [a-z]{4,9} \d{1,12}(?=:| is)| so far)?(?: is)?['"]?(?: {0,12}[:=：](?: ?\[)?| \[?)/,
  ),
  "gi",
);
/** In order of preference, without separators and "train". */
const names = [
  /^(?:lossstep|steploss)$/,
  /^(?:(?:tot(?:al)?|overall|sum)loss|loss(?:total|overall))$/,
  /^(?:info|debug|m?s|sec(?:ond)?s?|(?:mini)?batch|iter|current|phase)?loss(?:es)?$/,
  /^(?:(?:avg|average|mean|running|epoch)loss|loss(?:avg|mean|epoch))$/,
  /^(?:(?:crossentropy|ce|lm|nll)loss|xent|crossentropy)$/,
];
const unrelated = /(?<![a-z])(?:e?val(?!ue)|test|dev|best|min(?!i)|max|scal|weight(?!ed)|(?:v|te)[_ ])/;
/** A loss under another name counts if it is the only one, unless it is a usual part of a sum. */
const soleName = /^(?!aux|kl|reg|value|entropy).*loss$/;

const bareTotal = /(?<=[\d\]][ ,|]{1,9})total: (\d{1,12}\.\d{4,30}|-?(?:nan|inf|infinity)\b)(?! ?[a-z%])/i;

/** A sum of terms that are not called losses. Timers print a total too. */
function bareTotalIn(text: string, otherAt: number): LossField | null {
  const match = bareTotal.exec(text);
  if (match === null || match.index > otherAt || /time|sec|\bms\b|data|forward|reward|mem/i.test(text))
    return null;
  return { loss: parseLoss(match[1] ?? ""), index: match.index, preference: null, isTraining: false };
}

/**
 * The training loss among those in a line. Of several parts without a total, such as a GAN's, none is the loss.
 * @param otherAt From here on, only a name with "train" counts.
 */
export function lossFieldIn(text: string, otherAt: number = text.length): LossField | null {
  const fields = [];
  for (const { 1: middle, 2: start = "", 3: end = "", 4: value = "", index } of text.matchAll(field)) {
    const printed = `${start.replace(/\d/g, "")}${middle}${end}`.toLowerCase();
    const name = printed.replace(/reduced|train(?:ing)?|[^a-z\d]/g, "");
    const isTraining = printed.includes("train");
    if (unrelated.test(printed) || (index > otherAt && !isTraining)) continue;
    const found = names.findIndex((pattern) =>
      pattern.test(isTraining && name === "loss" ? "totalloss" : name),
    );
    fields.push({ loss: parseLoss(value), index, preference: found < 0 ? null : found, isTraining, name });
  }
  const [best] = fields.sort((a, b) => (a.preference ?? names.length) - (b.preference ?? names.length));
  if (best === undefined) return bareTotalIn(text, otherAt);
  return best.preference !== null || (fields.length === 1 && soleName.test(best.name)) ? best : null;
}

/** Only under a usual name: a named format's other losses are parts of the total. */
export function trainingLossIn(text: string): Loss | null {
  const found = lossFieldIn(text);
  return found?.preference == null ? null : found.loss;
}
