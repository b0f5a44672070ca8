// core: pure
import { durationText, readChoice } from "@ringrift/protocol/internal";

/** The input and output formats of one unit. */
interface ReadingUnit {
  /** Multipliers to the reading's base unit, by suffix. */
  readonly factors: Readonly<Record<string, number>>;
  readonly text: (value: number) => string;
}

const plain = (value: number): string => String(Number(value.toFixed(2)));

const units: Readonly<Record<string, ReadingUnit>> = {
  ratio: { factors: { "%": 0.01 }, text: (value) => `${Number((value * 100).toFixed(1))} %` },
  bytes: {
    factors: {
      B: 1,
      KB: 1e3,
      MB: 1e6,
      GB: 1e9,
      TB: 1e12,
      KiB: 2 ** 10,
      MiB: 2 ** 20,
      GiB: 2 ** 30,
      TiB: 2 ** 40,
    },
    text: bytesText,
  },
  seconds: {
    factors: { s: 1, min: 60, m: 60, h: 3600, d: 86_400 },
    text: (value) => (value < 0 ? `-${durationText(-value)}` : durationText(value)),
  },
  celsius: { factors: { "°C": 1, C: 1 }, text: plain },
  watts: { factors: { W: 1 }, text: plain },
  hertz: { factors: { Hz: 1, MHz: 1e6, GHz: 1e9 }, text: (value) => `${plain(value / 1e6)} MHz` },
};

/** The unit suffix of a reading's name, or null for a plain number. */
export function unitIn(reading: string): string | null {
  return /_(ratio|bytes|seconds|celsius|watts|hertz)(?:_per_second|_total)?$/.exec(reading)?.[1] ?? null;
}

/** The unit suffixes that a threshold for this reading accepts. */
export function unitNames(reading: string): readonly string[] {
  return Object.keys(units[unitIn(reading) ?? ""]?.factors ?? {});
}

/** Converts to the reading's base unit. Null if the unit does not apply. */
export function inReadingUnit(reading: string, amount: number, unit: string): number | null {
  if (unit === "") return amount;
  // Grafana and systemd read `M` as a month.
  const name = unit === "M" ? null : readChoice(unit, unitNames(reading));
  const factor = units[unitIn(reading) ?? ""]?.factors[name ?? ""];
  // 85% must be 0.85, not 0.8500000000000001.
  return factor === undefined ? null : Number((amount * factor).toPrecision(12));
}

/** Formats a value: `93 %`, `12 GiB`, `5 min`. Degrees, watts and plain numbers get no unit. */
export function valueText(reading: string, value: number): string {
  return (units[unitIn(reading) ?? ""]?.text ?? plain)(value);
}

export function bytesText(value: number): string {
  const steps = ["B", "KiB", "MiB", "GiB", "TiB"];
  const step = Math.min(steps.length - 1, Math.max(0, Math.floor(Math.log2(Math.abs(value) || 1) / 10)));
  return `${Number((value / 2 ** (10 * step)).toFixed(1))} ${steps[step]}`;
}
