// core: pure
import { readNumber } from "./scalar.ts";

const unitSeconds: readonly (readonly [RegExp, number])[] = [
  [/^(ms|msecs?|milliseconds?)$/i, 0.001],
  [/^(s|secs?|seconds?)$/i, 1],
  [/^(m|mins?|minutes?)$/i, 60],
  [/^(h|hrs?|hours?)$/i, 3600],
  [/^(d|days?)$/i, 86_400],
  [/^(w|weeks?)$/i, 7 * 86_400],
  [/^(y|years?)$/i, 365 * 86_400],
];

/** Describes the input of {@link readSpan}, for messages. */
export const spanText = "a duration such as 30m, 1h30m or 3d";

/** Parses a positive duration such as `90s`, `1h30m`, `1.5h` or `3 days` into seconds; null if invalid. */
export function readSpan(text: string): number | null {
  return sumOfTerms(text.trim()) || null;
}

/** Like {@link readSpan}, for values whose unit is implied: it also accepts zero and any plain number. */
export function readSeconds(text: string): number | null {
  return readNumber(text) ?? sumOfTerms(text.trim());
}

function sumOfTerms(text: string): number | null {
  // Grafana and systemd read `1M` as a month.
  if (/^[\d.]+\s*M$/.test(text)) return null;
  const terms = [...text.matchAll(/(\d{1,9}(?:\.\d{1,9})?|^\.\d{1,9})\s*([a-z]+)\s*/giy)];
  if (text === "" || terms.map(([term]) => term).join("") !== text) return null;
  let seconds = 0;
  let previous = Number.POSITIVE_INFINITY;
  for (const [, amount, unit = ""] of terms) {
    const size = unitSeconds.find(([names]) => names.test(unit))?.[1];
    // Units must descend, so that the typo `1h30h` is rejected.
    if (size === undefined || size >= previous) return null;
    seconds += Number(amount) * size;
    previous = size;
  }
  return Math.round(seconds * 1000) / 1000;
}
