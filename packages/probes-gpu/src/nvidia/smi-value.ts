import { parseDecimal } from "@ringrift/probe-kit/internal";

/**
 * A cell of nvidia-smi: a value, or why there is none. `text` is what nvidia-smi wrote; null for
 * nothing.
 */
export type Cell<Value> =
  | { readonly value: Value; readonly absence?: undefined }
  | {
      readonly value: null;
      readonly absence: Absence;
      readonly text: string | null;
      readonly isOutOfRange?: true;
    };

export type Absence = "unknown" | "not_applicable";

/** What nvidia-smi writes where a GPU or driver lacks the thing, without the brackets. */
const notApplicable: ReadonlySet<string> = new Set([
  "n/a",
  "not applicable",
  "not supported",
  "not found",
  "function not found",
  "requested functionality has been deprecated",
]);

/** What nvidia-smi writes in a cell of a GPU that no longer answers. */
const lostText = /gpu is lost|fallen off the bus/i;
const needsResetText = /gpu requires reset|^\[?(?:requires reset|(?:gpu )?reset required)\b[.\]]?$/im;

export type CellFault = "lost" | "requires_reset";

/** The fault in a cell, if there is one. */
export function cellFault(text: string): CellFault | null {
  if (lostText.test(text)) return "lost";
  return needsResetText.test(text) ? "requires_reset" : null;
}

/**
 * True for what nvidia-smi writes instead of a value that it could not read: `ERR!`, `Unknown
 * Error`, `Insufficient Permissions`.
 */
export function isErrorText(text: string): boolean {
  return /\berr(or)?\b|\bunknown\b|\bpermissions?\b/i.test(text);
}

/** NVML's other error strings. Outside numbers and flags, such words can be a state. */
const nvmlError =
  /\b(?:uninitiali[sz]ed|invalid|insufficient|time(?:d )?out|corrupt\w*|fail\w*|mismatch|blocked|interrupt|in use|no data|unavailable|not (?:loaded|ready|available)|nan|inf)\b|^\[.*\]$/i;
/** What an unset variable prints as: a negative count, or a number near the maximum of its type. */
const impossibleNumber = /^(?:-[\d.]+(?: (?:[KMG]iB|%|us))?$|-?\d{5,}(?:\.\d+)? C$|\d{16})/;

/** Whether a cell that should hold a number or a flag shows a failed read, as opposed to a value in any format. */
export function isFailedRead(text: string): boolean {
  if (!/\w/.test(text) || isErrorText(text) || cellFault(text) !== null) return true;
  return nvmlError.test(text) || impossibleNumber.test(text);
}

const exactError =
  /^\[?(?:err!|(?:unknown |internal )?error|insufficient (?:permissions|memory|resources|size|external power)|corrupted inforom|timeout|invalid argument|uninitialized|driver not loaded)\]?$/i;

/** Whether the whole text is an NVML error. In an element of unknown meaning, any other text can be a value. */
export function isNvmlError(text: string): boolean {
  return exactError.test(text);
}

/** Whether the driver reported a value that this version cannot parse. A number outside its range is an error instead. */
export function isUnfamiliar(cell: Cell<unknown>): boolean {
  return cell.absence === "unknown" && cell.text !== null && !cell.isOutOfRange && !isFailedRead(cell.text);
}

/** Why `text` is no value. Anything that is not plainly "does not exist here" is unknown. */
export function absent(text: string | null): { value: null; absence: Absence; text: string | null } {
  const word = text?.trim().toLowerCase() ?? "";
  const bare = word.startsWith("[") && word.endsWith("]") ? word.slice(1, -1) : word;
  return { value: null, absence: notApplicable.has(bare) ? "not_applicable" : "unknown", text };
}

/**
 * True when nvidia-smi wrote something else instead of the value, such as `ERR!`. False where the
 * GPU lacks the thing.
 */
export function isUnreadable(cell: Cell<unknown>): boolean {
  return cell.absence === "unknown" && cell.text !== null && cell.text.trim() !== "";
}

/** Units of nvidia-smi and their factor to the base unit. */
const factors: Readonly<Record<string, number>> = {
  "": 1,
  "%": 0.01,
  "KB/s": 1000,
  "bank(s)": 1,
  C: 1,
  KiB: 1024,
  MHz: 1e6,
  MiB: 1024 ** 2,
  GiB: 1024 ** 3,
  W: 1,
  us: 1e-6,
  x: 1,
};

/** A number in one of `units`, in its base unit; another unit, blanks or letters are no value. */
export function quantity(text: string | null, units: readonly string[]): Cell<number> {
  const match = /^(-?\d+(?:\.\d+)?) ?°?([A-Za-z%/()]*)$/.exec(text?.trim() ?? "");
  const number = parseDecimal(match?.[1]);
  const unit = match?.[2];
  if (number === null || unit === undefined || !units.includes(unit)) return absent(text);
  return { value: number * (factors[unit] ?? 1) };
}

/** A `quantity` that lies within `min` and `max`; one outside is unreliable, so it is unknown. */
export function quantityWithin(
  text: string | null,
  units: readonly string[],
  min: number,
  max: number,
): Cell<number> {
  const cell = quantity(text, units);
  if (cell.value === null || (cell.value >= min && cell.value <= max)) return cell;
  return { value: null, absence: "unknown", text, isOutOfRange: true };
}

const yes: ReadonlySet<string> = new Set(["yes", "true", "active", "enabled"]);
const no: ReadonlySet<string> = new Set(["no", "false", "not active", "disabled"]);

/** Yes or no, as nvidia-smi writes it (also True, Active, Enabled and their opposites). */
export function flag(text: string | null): Cell<boolean> {
  const lower = text?.trim().toLowerCase() ?? "";
  if (yes.has(lower)) return { value: true };
  return no.has(lower) ? { value: false } : absent(text);
}

/**
 * The first cell with a value. Without one: unknown for a reason, then not applicable, then
 * nothing.
 */
export function firstKnown<Value>(cells: readonly Cell<Value>[]): Cell<Value> {
  const known = cells.find((cell) => cell.value !== null);
  if (known !== undefined) return known;
  const said = cells.filter((cell) => cell.absence !== undefined && cell.text !== null);
  return said.find((cell) => cell.absence === "unknown") ?? said[0] ?? absent(null);
}
