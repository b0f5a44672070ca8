// core: pure
/** A span of time for people, such as `7 s`, `48 min`, `2.5 h` or `3 days`. */
export function durationText(seconds: number): string {
  if (seconds < 90) return `${rounded(seconds, seconds < 10 ? 1 : 0)} s`;
  if (seconds < 5400) return `${Math.round(seconds / 60)} min`;
  if (seconds < 172_800) return `${rounded(seconds / 3600, 1)} h`;
  return `${Math.round(seconds / 86_400)} days`;
}

function rounded(value: number, digits: number): number {
  return Number(value.toFixed(digits));
}

const secondsOf: Readonly<Record<string, number>> = {
  s: 1,
  m: 60,
  min: 60,
  h: 3600,
  d: 86_400,
  w: 7 * 86_400,
};

/** What {@link readSpan} takes, for messages. */
export const spanText = "a duration such as 30m, 2h, 3d or 2w";

/** Seconds of a span such as `90s`, `30m`, `2h`, `1.5d` or `2w`; null for any other text and for nothing. */
export function readSpan(text: string): number | null {
  const [, amount, unit = ""] = /^(\d{1,6}(?:\.\d{1,3})?) ?(s|min|m|h|d|w)$/.exec(text.trim()) ?? [];
  const seconds = Number(amount) * (secondsOf[unit] ?? Number.NaN);
  return seconds > 0 ? seconds : null;
}
