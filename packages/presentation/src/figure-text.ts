// core: pure

/** Steps a minute, or a loss, with the three digits that people compare. Empty for unknown. */
export function figureText(value: number | string | null): string {
  if (typeof value !== "number") return value ?? "";
  return String(Math.abs(value) >= 100 ? Math.round(value) : Number(value.toPrecision(3)));
}
