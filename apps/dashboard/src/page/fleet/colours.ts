import type { LiveGpu } from "@ringrift/protocol/internal";

/** What the colour of a GPU means. */
export interface Mode {
  readonly name: string;
  readonly value: 0 | 1 | 2 | 3;
  readonly unit: string;
  readonly from: number;
  readonly to: number;
}

export const modes: readonly Mode[] = [
  { name: "Utilization", value: 0, unit: "%", from: 0, to: 100 },
  { name: "Temperature", value: 1, unit: "°C", from: 30, to: 90 },
  { name: "Memory", value: 2, unit: "%", from: 0, to: 100 },
  { name: "Power", value: 3, unit: "W", from: 50, to: 700 },
];

const steps = 24;

export interface Palette {
  readonly scale: readonly string[];
  readonly line: string;
  readonly card: string;
  readonly unknown: string;
  readonly warning: string;
  readonly critical: string;
  readonly waiting: string;
  readonly text: string;
}

/** The colours of the page's style now, light or dark. */
export function readPalette(): Palette {
  const style = getComputedStyle(document.documentElement);
  const colour = (name: string): string => style.getPropertyValue(`--${name}`).trim();
  const [low, high] = [rgb(colour("low")), rgb(colour("fill"))];
  const scale = Array.from({ length: steps }, (_, step) => {
    const part = step / (steps - 1);
    return `rgb(${low.map((from, index) => Math.round(from + ((high[index] ?? from) - from) * part)).join(" ")})`;
  });
  return {
    scale,
    line: colour("line"),
    card: colour("card"),
    unknown: colour("dim"),
    warning: colour("warning"),
    critical: colour("critical"),
    waiting: colour("waiting"),
    text: colour("text"),
  };
}

function rgb(hex: string): readonly number[] {
  return [1, 3, 5].map((at) => Number.parseInt(hex.slice(at, at + 2), 16));
}

/** Which colour of the scale; null for a value that nobody knows. */
export function stepOf(gpu: LiveGpu, { value, from, to }: Mode): number | null {
  const now = gpu[value];
  if (now === null) return null;
  return Math.round(Math.min(1, Math.max(0, (now - from) / (to - from))) * (steps - 1));
}
