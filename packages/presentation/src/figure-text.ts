// core: pure

/** Formats a step rate or a loss with 3 significant digits. Empty if unknown. */
export function figureText(value: number | string | null): string {
  if (typeof value !== "number") return value ?? "";
  return String(Math.abs(value) >= 100 ? Math.round(value) : Number(value.toPrecision(3)));
}
