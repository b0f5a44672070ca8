import type { JobOwner } from "@ringrift/protocol";
import { durationText, jobText } from "@ringrift/protocol/internal";

const plain = new Intl.NumberFormat("en");

export function count(value: number): string {
  return plain.format(value);
}

/** "1 node", "1,576 nodes". */
export function counted(value: number, one: string, many: string = `${one}s`): string {
  return `${count(value)} ${value === 1 ? one : many}`;
}

export function percent(ratio: number | null): string {
  return ratio === null ? "unknown" : `${Math.round(ratio * 100)}%`;
}

export function gibibytes(bytes: number | null): string {
  return bytes === null ? "unknown" : `${(bytes / 2 ** 30).toFixed(bytes < 10 * 2 ** 30 ? 1 : 0)} GiB`;
}

/** How long ago that was; a clock that is a little behind gives no negative times. */
export function span(since: number, now: number): string {
  return durationText(Math.max(0, Math.round(now - since)));
}

/** The browser's time zone at that time, such as "PST" or "UTC+5:30". */
export function zoneText(seconds: number = Date.now() / 1000): string {
  const text = new Date(seconds * 1000).toLocaleTimeString("en-US", { timeZoneName: "short" });
  return text.replace(/.*\s/, "").replace("GMT", "UTC");
}

/** The header names the current zone. A time before or after a daylight saving change names its own. */
function otherZone(date: Date): string {
  return date.getTimezoneOffset() === new Date().getTimezoneOffset()
    ? ""
    : ` ${zoneText(date.getTime() / 1000)}`;
}

/** "14:05" of today, "Tue 14:05" of this week, else with the date. */
export function timeText(seconds: number, now: number = Date.now() / 1000): string {
  const date = new Date(seconds * 1000);
  const time = date.toTimeString().slice(0, 5) + otherZone(date);
  if (date.toDateString() === new Date(now * 1000).toDateString()) return time;
  if (Math.abs(now - seconds) < 6 * 86_400)
    return `${date.toLocaleDateString("en-GB", { weekday: "short" })} ${time}`;
  return `${date.toLocaleDateString("en-GB", { day: "numeric", month: "short" })} ${time}`;
}

/** "2026-12-17 14:05 PST": complete, so that it can be pasted into a ticket. */
export function dateTimeText(seconds: number, precision: "minute" | "second" = "minute"): string {
  const local = new Date((seconds - 60 * new Date(seconds * 1000).getTimezoneOffset()) * 1000).toISOString();
  return `${local.slice(0, precision === "minute" ? 16 : 19).replace("T", " ")} ${zoneText(seconds)}`;
}

/** A number as it is shown, and its unit. */
export type Figure = readonly [value: string, unit: string];

const unknown: Figure = ["unknown", ""];

/** Two or three digits that count. */
function brief(value: number): string {
  return value < 100 && value > 0 ? value.toFixed(1) : count(Math.round(value));
}

/** In the largest unit of which there is at least one. Each is a thousand of the one before. */
function scaled(value: number | null, units: readonly string[]): Figure {
  if (value === null) return unknown;
  const power = Math.max(0, Math.min(units.length - 1, Math.floor(Math.log10(value) / 3)));
  return [brief(value / 1000 ** power), units[power] ?? ""];
}

export const figures = {
  ratio: (value: number | null): Figure =>
    value === null ? unknown : [String(Math.round(value * 100)), "%"],
  celsius: (value: number | null): Figure => (value === null ? unknown : [String(Math.round(value)), "°C"]),
  watts: (value: number | null): Figure =>
    value !== null && value < 1000 ? [String(Math.round(value)), "W"] : scaled(value, ["W", "kW", "MW"]),
  gibibytes: (bytes: number | null): Figure => {
    const value = (bytes ?? 0) / 2 ** 30;
    return bytes === null
      ? unknown
      : [value >= 10 || value < 0.05 ? count(Math.round(value)) : brief(value), "GiB"];
  },
  /** Both take bytes a second. */
  diskRate: (bytes: number | null): Figure => scaled(bytes && bytes / 1000, ["kB/s", "MB/s", "GB/s"]),
  networkRate: (bytes: number | null): Figure => scaled(bytes && bytes / 125, ["kb/s", "Mb/s", "Gb/s"]),
} as const;

/** What people call a job: by its name, else by its script, else by its id. */
export function jobName(job: JobOwner & { readonly command: string }): string {
  if (job.name !== "") return job.name;
  return (job.kind === "user" && job.command.split(" ").at(-1)) || jobText(job);
}

/** "57 °C", "80%". */
export function withUnit([value, unit]: Figure): string {
  return `${value}${unit === "%" ? "" : " "}${unit}`;
}
