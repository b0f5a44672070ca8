import type { Loss } from "@ringrift/protocol";
import type { ProgressBar } from "./progress-bar.ts";
import { countIn, labelled, lossIn, type Reading } from "./reading.ts";

/** In order of preference. A part of the loss, such as `kl_loss`, is none of them. */
const lossPatterns = [
  /(?<![\w/.-])(?:(?:train(?:ing)?[_/])?loss_step|(?:train_)?step_loss)['"]? ?[:=]/,
  /(?<![\w/.-])(?:(?:train(?:ing)?|total|reduced_train)[ _/-]loss|loss\/train)['"]?(?: ?[:=]| )/,
  /(?<![\w/.-])(?<!\b(?:val|valid|validation|eval|test|dev|best|min|max|aux|kl|reg)\.? )loss['"]?(?: ?[:=]| )/,
  /(?<![\w/.-])(?:(?:train[_/])?loss_epoch|train[_/](?:total_loss|loss_total))[:=]/,
].map(labelled);
const count = String.raw`['"]?[ :=#[(]{1,12}(\d{1,3}(?:,\d{3}){1,3}|\d{1,12})(?!\w|[.,:-][\d_])(?: {0,8}/ {0,8}(\d{1,12})(?!,?\d))?`;
const stepPatterns = [
  new RegExp(String.raw`\b(?:global[_ ]steps?|num_updates)${count}`, "i"),
  new RegExp(String.raw`(?<![\w/-]|(?:per|total|max) )(?:steps?|iter(?:ation|s)?|batch)${count}`, "i"),
  // PyTorch's ImageNet example and its descendants: `Epoch: [3][ 40/500]`.
  /\d\] {0,3}\[ {0,8}(\d{1,12})\/(\d{1,12})\]/,
];
const otherWork =
  /(?<![a-z/_])(?:val|valid|validat\w{1,4}|eval|evaluat\w{1,4}|test|testing|dev|sanity|predict\w{0,4}|best|sav(?:ed|ing)|(?:down)?load(?:ed|ing)|resum\w{1,3}|packets?|wandb)(?![a-z])/i;
const maxLength = 1000;

export function trainingLossIn(text: string): Loss | null {
  for (const pattern of lossPatterns) {
    const loss = lossIn(text, pattern);
    if (loss !== null) return loss;
  }
  return null;
}

export function epochIn(text: string): number | null {
  return countIn(text, /\bepoch(?:\(train\))?['"]?[ :=#[(]{1,8}(\d{1,9})(?!\.?\d)/i);
}

/** The first two words from the counter on. Dates and host names come earlier. */
function shapeAt(text: string, index: number): string {
  const words = text.slice(index, index + 120).match(/[a-z]{2,}/gi) ?? [];
  return words
    .filter((word) => !/^(?:nan|inf)$/i.test(word))
    .slice(0, 2)
    .join(" ");
}

/** A line with a labelled step and a training loss. */
export function readGenericLine(body: string): Reading | null {
  const lossAt = body.search(/loss/i);
  if (lossAt < 0 || body.length > maxLength || body.includes("%|")) return null;
  const step = stepPatterns.find((pattern) => pattern.test(body))?.exec(body);
  if (!step || otherWork.test(body.slice(0, lossAt))) return null;
  const loss = trainingLossIn(body);
  if (loss === null) return null;
  return {
    format: "generic",
    shape: shapeAt(body, step.index),
    step: Number(step[1]?.replaceAll(",", "")),
    total: Number(step[2]) || null,
    epoch: epochIn(body),
    loss,
  };
}

/** A bar over batches that is named after training, or shows a training loss. */
export function readGenericBar({ label, count: step, total, unit, metrics }: ProgressBar): Reading | null {
  if (!/^(?:it|iters?|steps?|batch(?:es)?)$/.test(unit) || otherWork.test(label)) return null;
  const epoch = epochIn(label);
  if (epoch === null && /epoch/i.test(label)) return null;
  const loss = trainingLossIn(`${label} ${metrics}`);
  if (loss === null && epoch === null && !/^(?:train(?:ing)?(?: progress)?|steps):$/i.test(label))
    return null;
  return {
    format: "generic",
    shape: `bar ${/[a-z]{1,20}/i.exec(label)}`,
    step,
    total,
    epoch,
    loss,
    lossWindow: 1,
  };
}
