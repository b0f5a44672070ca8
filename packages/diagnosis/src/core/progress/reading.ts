import type { Loss } from "@ringrift/protocol/internal";

export type ProgressFormat =
  "megatron" | "trainer" | "lightning" | "torchtitan" | "deepspeed" | "nanogpt" | "verl" | "generic";

/** What one line says about the training. */
export interface Reading {
  readonly format: ProgressFormat;
  readonly step: number | null;
  readonly loss: Loss | null;
  /** Its name is unusual, such as `mask_loss`, so it counts only in a log without a main loss. */
  readonly isPartialLoss?: boolean;
  /** Tells the lines of a generic format apart. */
  readonly shape?: string;
  readonly epoch?: number | null;
  /** The line has no step, and `step` is its epoch. */
  readonly countsEpochs?: boolean;
  /** One such line is enough to recognize its format. */
  readonly isUnmistakable?: boolean;
  /** The last step of the run or epoch. */
  readonly total?: number | null;
  /** Identifies the step of a line that does not print it. */
  readonly id?: string;
  /** The earliest step that a buffered loss can be from. */
  readonly lossStep?: number;
  /** The fp16 loss scaler is still adapting, so an invalid loss proves nothing. */
  readonly isOverflow?: boolean;
  /** A bar repeats its last loss, which is the mean of this many values. */
  readonly lossWindow?: number;
}

/** Lightning pads every value, also to `nan.0`. Rich shortens them with an ellipsis. */
const value = String.raw`['"]?(?:(?:(?:tf\.)?tensor|array)\(\[?|np\.float\d\d\()?([-+]?(?:\d{1,20}(?:\.\d{0,30})?(?:e[-+]?\d{1,3})?|(?:nan|inf|infinity)(?:\.0{1,3})?))(?![\w%…]|[.,:][\d_]|\.[.…])`;

/** A pattern for `lossIn`: the number after a label. */
export function labelled(label: RegExp): RegExp {
  return new RegExp(`(?:${label.source}) {0,12}${value}`, "i");
}

export function lossIn(text: string, pattern: RegExp): Loss | null {
  const printed = pattern.exec(text)?.[1];
  return printed === undefined ? null : parseLoss(printed);
}

export function parseLoss(printed: string): Loss {
  if (Number.isFinite(Number(printed))) return Number(printed) || 0;
  if (/nan/i.test(printed)) return "NaN";
  return printed.startsWith("-") ? "-Infinity" : "Infinity";
}

export function countIn(text: string, pattern: RegExp): number | null {
  const printed = pattern.exec(text)?.[1];
  return printed === undefined ? null : Number(printed.replaceAll(",", ""));
}
