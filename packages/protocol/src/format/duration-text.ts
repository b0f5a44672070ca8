// core: pure
/** Formats a duration, such as `7 s`, `48 min`, `2.5 h` or `3 days`. */
export function durationText(seconds: number): string {
  if (seconds < 90) return `${rounded(seconds, seconds < 10 ? 1 : 0)} s`;
  if (seconds < 5400) return `${Math.round(seconds / 60)} min`;
  if (seconds < 172_800) return `${rounded(seconds / 3600, 1)} h`;
  return `${Math.round(seconds / 86_400)} days`;
}

function rounded(value: number, digits: number): number {
  return Number(value.toFixed(digits));
}
