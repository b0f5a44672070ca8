import { exitCodes } from "@ringrift/program";
import { readSpan, spanText } from "@ringrift/protocol";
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
    const at = readMoment(text, Date.now() / 1000);
    if (at === null) throw badValue(option, text, momentText);
    return at;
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
export const startText = "a date such as 2026-12-24T22:00, or a delay such as 3h";

/** Reads `--from`, as seconds since 1970. @throws CommanderError */
export function readStart(text: string): number {
  const now = Date.now() / 1000;
  const span = readSpan(text);
  const at = span === null ? readMoment(text, now) : now + span;
  if (at === null || at < now - 60) throw badValue("from", text, `${startText} (not in the past)`);
  return at;
}
