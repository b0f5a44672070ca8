// core: pure
import { z } from "zod";

const number = z.string().transform((text) => (/^\d{1,15}(\.\d+)?$/.test(text) ? Number(text) : Number.NaN));
const time = "expected a Unix timestamp in seconds";

/** A time in a URL, in seconds since 1970. */
export const seconds = number.pipe(z.number(time)).optional();

/** A time that is not given in milliseconds by mistake. */
export const pastSeconds = number.pipe(z.number(time).refine((value) => value < 1e12, time)).optional();

/** A whole number in a URL. */
export function wholeNumber(least: number, most: number = Number.MAX_SAFE_INTEGER) {
  const range = most === Number.MAX_SAFE_INTEGER ? `of at least ${least}` : `from ${least} to ${most}`;
  const accepted = `expected an integer ${range}`;
  return number.pipe(z.int(accepted).min(least, accepted).max(most, accepted));
}

/** The most that one parameter may contain. They bound the work that a request can cause for each node, job or alert. */
export interface ParameterLimits {
  readonly characters: number;
  /** Separated by commas. */
  readonly items: number;
  readonly wildcards: number;
}

const defaultLimits: ParameterLimits = { characters: 1000, items: 20, wildcards: 20 };

/** The first limit that the text exceeds, such as "20 wildcards", or null. */
export function exceededLimit(text: string, own?: Partial<ParameterLimits>): string | null {
  const { characters, items, wildcards } = { ...defaultLimits, ...own };
  if (text.length > characters) return `${characters} characters`;
  if (text.split(",").length > items) return `${items} comma-separated items`;
  return text.split("*").length - 1 > wildcards ? `${wildcards} wildcards` : null;
}
