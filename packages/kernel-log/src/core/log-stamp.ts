import { type Moment, wallTime } from "./kernel-line.ts";

/** When a line says that it was written. */
export interface LogStamp {
  /** Seconds since 1970; null where the line does not say. */
  readonly at: number | null;
  /** The line names no time zone, so `at` is right only if its writer has the zone of this process. */
  readonly isLocal: boolean;
}

const daySeconds = 86_400;
const unix = /(?:^|\s)(1\d{9}\.\d+)/;
const sinceBoot = /\[ *(\d{1,10}\.\d{1,9})\b/;
const timeOfDay =
  /(?<![\d:])(\d\d?):(\d\d)(?::(\d\d)(?:[.,]\d+)?)?(?: ?(Z|UTC|GMT|[+-]\d\d:?\d\d)(?=[\s\]]|$))?/;
const dayAndYear = /(\d{4})[-/年]\s*(\d\d?)[-/月]\s*(\d\d?)/;
const months = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
/** Languages in which `dmesg -T` and `journalctl` are often saved, besides those that write `12月`. */
const languages = "de fr es it pt pl cs nl sv da nb fi hu tr ru uk".split(" ");
let foreignMonths: readonly (readonly string[])[] | null = null;

/** Reads what stands before a kernel message: clock of the boot, date in any usual order and language, or both. */
export function readStamp(head: string, now: Moment): LogStamp {
  const seconds = Number(unix.exec(head)?.[1] ?? Number.NaN);
  if (seconds > 0) return { at: seconds, isLocal: false };
  const time = timeOfDay.exec(head);
  if (time !== null)
    return dated(head.slice(0, time.index), time, head.slice(time.index + time[0].length), now);
  const boot = sinceBoot.exec(head)?.[1];
  return { at: boot === undefined ? null : wallTime(Number(boot), now), isLocal: false };
}

function dated(before: string, time: RegExpExecArray, after: string, now: Moment): LogStamp {
  const [, hour, minute, second = 0, zone] = time;
  const full = dayAndYear.exec(before);
  const year = Number(full?.[1] ?? /\b(\d{4})\b/.exec(before)?.[1] ?? /^ (\d{4})\b/.exec(after)?.[1] ?? 0);
  const month = full === null ? monthIn(before) : Number(full[2]) - 1;
  const day = Number(full?.[3] ?? before.match(/(?<!\d)\d\d?(?![\d月월])/g)?.at(-1) ?? 0);
  const clock = [Number(hour), Number(minute), Number(second)] as const;
  if (zone !== undefined && year > 0 && month !== null) {
    const offset = /^([+-])(\d\d):?(\d\d)$/.exec(zone);
    const minutes =
      offset === null ? 0 : Number(`${offset[1]}1`) * (Number(offset[2]) * 60 + Number(offset[3]));
    return { at: orNull(Date.UTC(year, month, day, ...clock) / 1000 - minutes * 60), isLocal: false };
  }
  return { at: latest(year, month, day, clock, now.wall + daySeconds), isLocal: true };
}

const quarterSeconds = 900;
const widestSeconds = 26 * 3600;

/**
 * How much must be added to local times of a log whose last line has the time `at` and was written at
 * `writtenAt`: its writer may have another time zone. Zones differ by quarters of an hour.
 */
export function zoneShift(at: number, writtenAt: number): number {
  const difference = writtenAt - at;
  const shift = Math.round(difference / quarterSeconds) * quarterSeconds;
  return Math.abs(difference - shift) <= 30 && Math.abs(shift) <= widestSeconds ? shift : 0;
}

/** What the date leaves out is taken so that the time is the last one that is not to come. */
function latest(
  year: number,
  month: number | null,
  day: number,
  clock: readonly [number, number, number],
  before: number,
): number | null {
  const today = new Date(before * 1000 - daySeconds * 1000);
  const at = (years: number, months: number): number =>
    new Date(
      year || today.getFullYear() - years,
      (month ?? today.getMonth()) - months,
      day || today.getDate(),
      ...clock,
    ).getTime() / 1000;
  const first = at(0, 0);
  if (first <= before || year > 0) return orNull(first);
  return orNull(month === null ? at(0, 1) : at(1, 0));
}

function monthIn(text: string): number | null {
  const numbered = /(\d\d?)[月월]/.exec(text)?.[1];
  if (numbered !== undefined) return Number(numbered) - 1;
  // The last word: a day of the week may stand before it, and `mar` is one in French and Italian.
  const word = text
    .toLowerCase()
    .match(/\p{L}{3,}/gu)
    ?.at(-1);
  if (word === undefined) return null;
  const index = months.indexOf(word.slice(0, 3));
  if (index >= 0) return index;
  foreignMonths ??= languages.map(monthsOf);
  const found = foreignMonths.map((names) => names.findIndex((name) => name.startsWith(word)));
  return found.find((month) => month >= 0) ?? null;
}

function monthsOf(language: string): string[] {
  const { format } = new Intl.DateTimeFormat(language, { month: "long", timeZone: "UTC" });
  return months.map((_, index) => format(Date.UTC(2000, index)).toLowerCase());
}

function orNull(value: number): number | null {
  return Number.isFinite(value) ? value : null;
}
