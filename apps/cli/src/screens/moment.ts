// core: pure
import { readSpan } from "@ringrift/protocol/internal";

/** Describes the input of {@link readMoment}, for messages. */
export const momentText =
  "a duration such as 1h30m, or a date such as 2026-12-17T03:00 (local time unless a zone is given)";

const datePattern =
  /^(\d{4})-(\d\d?)-(\d\d?)(?:(?:t|\s+)(\d\d?):(\d\d)(?::(\d\d)(\.\d+)?)?(?:\s*(?:utc|gmt)?([+-](?:0\d|1[0-4]))(?::?([0-5]\d))?$)?)?\s*(z|utc|gmt)?$/;

/**
 * Parses a date or a relative time into Unix seconds; null if it is invalid or does not exist.
 *
 * @param direction Whether a plain duration counts back from `now` or forward.
 */
export function readMoment(text: string, now: number, direction: -1 | 1 = -1): number | null {
  const word = text.trim().toLowerCase();
  if (word === "now") return now;
  const day = ["yesterday", "today", "tomorrow"].indexOf(word);
  if (day >= 0) return new Date(now * 1000).setHours(24 * (day - 1), 0, 0, 0) / 1000;
  const span = readSpan(text.trim().replace(direction < 0 ? /^-|\sago$/i : /^(\+|in\s)/i, ""));
  return span === null ? readDate(word) : now + direction * span;
}

function readDate(text: string): number | null {
  const match = datePattern.exec(text);
  if (match === null) return null;
  const [, year, ...fields] = match;
  const [month, day, hour, minute, second] = fields.map((field = "0") => field.padStart(2, "0"));
  const [fraction = "0", zoneHours, zoneMinutes = "00", utc] = fields.slice(5);
  const clock = `${year}-${month}-${day}T${hour}:${minute}:${second}`;
  // Date rolls February 30 over into March.
  if (new Date(`${clock}Z`).toJSON()?.startsWith(clock) !== true) return null;
  const isLocal = zoneHours === undefined && utc === undefined;
  const date = new Date(isLocal ? clock : `${clock}${zoneHours ?? "+00"}:${zoneMinutes}`);
  // It also shifts a time that daylight saving skips.
  if (isLocal && fields[2] !== undefined && !date.toTimeString().startsWith(`${hour}:${minute}`)) return null;
  return date.getTime() / 1000 + Number(fraction);
}
