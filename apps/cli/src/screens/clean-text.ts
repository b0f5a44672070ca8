import { stripVTControlCharacters } from "node:util";

const lineBreaks = /[\t\n\v\f\r\u0085\u2028\u2029]+/g;
/** Control characters, and those that turn the direction of the text behind them. */
const steering = /[\p{Cc}\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/gu;

/**
 * Text from other hosts as it may be shown: on one line, and without anything that a terminal obeys. A name or a reason
 * could else hide lines of a screen, or forge some.
 */
export function cleanText(text: string): string {
  return stripVTControlCharacters(text).replace(lineBreaks, " ").replace(steering, "\ufffd");
}

/** The same answer with every text in it cleaned, names of fields too. */
export function clean<T>(answer: T): T;
export function clean(answer: unknown): unknown {
  if (typeof answer === "string") return cleanText(answer);
  if (Array.isArray(answer)) return answer.map((item: unknown) => clean(item));
  if (typeof answer !== "object" || answer === null) return answer;
  return Object.fromEntries(Object.entries(answer).map(([name, value]) => [cleanText(name), clean(value)]));
}

/** Whatever {@link cleanText} changes, as it stands in JSON: there, most control characters must be escaped. */
const mayNeedCleaning = /\\[bfnrtu]|[\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/;

/** JSON of another program, to be shown. @throws SyntaxError */
export function readJson(text: string): unknown {
  const answer: unknown = JSON.parse(text);
  // To look through the text once is much faster than to look at each name and value of a long answer.
  return mayNeedCleaning.test(text) ? clean(answer) : answer;
}
