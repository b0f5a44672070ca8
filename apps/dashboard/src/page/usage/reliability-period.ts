// core: pure
import { readSpan } from "@ringrift/protocol/internal";

const daySeconds = 86_400;

export interface ReliabilityPeriod {
  /** The selected choice. Empty if dates are given. */
  readonly since: string;
  /** The API's parameters. With `pastSeconds`, the start is still to be appended. */
  readonly parameters: string;
  readonly pastSeconds?: number;
  readonly problem?: string;
}

/** Parses the URL parameters: `since` is a duration or `last-month`; `from` and `until` are inclusive UTC dates. */
export function readPeriod(query: Readonly<Record<string, string>>, now: number): ReliabilityPeriod {
  const { from, until, since = from || until ? "" : "30d" } = query;
  const fallback = { since: "30d", parameters: "from=", pastSeconds: 30 * daySeconds };
  if (since === "last-month") {
    const today = new Date(now * 1000);
    const start = (months: number): number =>
      Date.UTC(today.getUTCFullYear(), today.getUTCMonth() + months) / 1000;
    return { since, parameters: `from=${start(-1)}&to=${start(0)}` };
  }
  if (since !== "") {
    const seconds = readSpan(since);
    return seconds === null
      ? { ...fallback, problem: `Invalid period "${since}": expected a duration such as 14d.` }
      : { since, parameters: "from=", pastSeconds: Math.min(seconds, 400 * daySeconds) };
  }
  const invalid = [from, until].find((date) => date !== undefined && !(midnightOf(date) >= 0));
  if (invalid !== undefined)
    return { ...fallback, problem: `Invalid date "${invalid}": expected YYYY-MM-DD.` };
  if (from !== undefined && midnightOf(from) > now)
    return { ...fallback, problem: "The start date must not be in the future." };
  const end = until === undefined ? now : midnightOf(until) + daySeconds;
  const parameters = [from && `from=${midnightOf(from)}`, end < now && `to=${end}`];
  return { since, parameters: parameters.filter(Boolean).join("&") };
}

function midnightOf(date: string): number {
  const parsed = new Date(`${date}T00:00Z`);
  // Date rolls February 30 over into March.
  return parsed.toJSON()?.startsWith(`${date}T`) ? parsed.getTime() / 1000 : Number.NaN;
}
