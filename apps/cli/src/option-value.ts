import { exitCodes } from "@ringrift/program/internal";
import { readSpan, spanText } from "@ringrift/protocol/internal";
import { CommanderError } from "commander";
import { momentText, readMoment } from "./screens/moment.ts";

/** The usage error for an option with a value that is not accepted. */
export function badValue(option: string, text: string, accepted: string): CommanderError {
  return new CommanderError(exitCodes.usage, option, `Invalid --${option} "${text}": expected ${accepted}.`);
}

/** Reads `--limit`. @throws CommanderError */
export function readLimit(text: string, most: number = 999_999): number {
  if (/^\d{1,6}$/.test(text) && Number(text) > 0 && Number(text) <= most) return Number(text);
  throw badValue("limit", text, `an integer from 1 to ${most}`);
}

/** Reads an option such as `--since 2h`, as seconds since 1970. @throws CommanderError */
export function readTime(option: string): (text: string) => number {
  return (text) => {
    const at = readMoment(text, Date.now() / 1000) ?? readOverflowingDate(text);
    if (at === null) throw badValue(option, text, momentText);
    return Math.max(0, at);
  };
}

/** Reads an option such as `--for 2h`, as seconds. @throws CommanderError */
export function readDuration(option: string): (text: string) => number {
  return (text) => {
    const seconds = readSpan(text);
    if (seconds === null) throw badValue(option, text, spanText);
    return seconds;
  };
}

/** What {@link readStart} takes, for messages. */
export const startText =
  "a delay such as 3h, or a future date such as 2027-12-24T22:00 (local time unless a zone is given)";

/** Reads `--from`, as seconds since 1970. @throws CommanderError */
export function readStart(text: string): number {
  const now = Date.now() / 1000;
  const at = readMoment(text, now, 1) ?? readOverflowingDate(text);
  if (at === null || at < now - 60) throw badValue("from", text, startText);
  return at;
}

/** Validates an option such as `--port 9000`. @throws CommanderError */
export function readPort(option: string): (text: string) => string {
  return (text) => {
    if (/^[1-9]\d*$/.test(text) && Number(text) <= 65_535) return text;
    throw badValue(option, text, "a port from 1 to 65535");
  };
}

/** November 31, 24:00 and times that daylight saving skips move forward, with a warning. */
function readOverflowingDate(text: string): number | null {
  const [, day, time = "00:00"] =
    /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::[\d.]+)?(?:Z|[+-]\d\d:?\d\d)?))?$/.exec(
      text.trim().replace(/ ?UTC$/, "Z"),
    ) ?? [];
  const date = new Date(day === undefined ? Number.NaN : `${day}T${time}`);
  if (Number.isNaN(date.getTime())) return null;
  process.stderr.write(`warning: ${text} does not exist; using ${date.toISOString()}\n`);
  return date.getTime() / 1000;
}

/** For a selector that cannot be a list. Keeping only its last value would act on less than was requested. @throws CommanderError */
export function readOnce(option: string): (text: string, before?: string) => string {
  return (text, before = text) => {
    if (before !== text)
      throw badValue(option, `${before}, ${text}`, "a single value; run the command once for each");
    return text;
  };
}
