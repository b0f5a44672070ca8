// core: pure
import type { BlockVersion } from "@ringrift/protocol/internal";

export const hourSeconds = 3600;
export const daySeconds = 86_400;
export const hourlyDays = 8;
/** Any 13 calendar months fit. */
export const retainedDays = 400;

export const hourOf = (time: number): number => Math.floor(time / hourSeconds) * hourSeconds;
export const dayOf = (time: number): number => Math.floor(time / daySeconds) * daySeconds;

/** The ID of an hour's block is its start time. That of a UTC day's block is 1 higher. */
export const dayId = (time: number): number => dayOf(time) + 1;
export const isDay = (id: number): boolean => id % hourSeconds === 1;

/** From this time on, hours are authoritative and days are derived from them. */
export const hourlySince = (now: number): number => dayOf(now) - hourlyDays * daySeconds;
export const retainedSince = (now: number): number => dayOf(now) - retainedDays * daySeconds;

/**
 * A total order, so all servers choose the same copy of a block. Copies replace each other and are never
 * added, so no time counts twice, and a leader with outdated data cannot overwrite observed time with a gap.
 */
export function supersedes(a: BlockVersion, b: BlockVersion | undefined): boolean {
  return b === undefined || (a.observed - b.observed || a.revision - b.revision || a.nonce - b.nonce) > 0;
}

export function isSameVersion(a: BlockVersion, b: BlockVersion | undefined): boolean {
  return b !== undefined && !supersedes(a, b) && !supersedes(b, a);
}

/** The fewest blocks that cover a period of whole hours exactly once. */
export function coveringBlocks(ids: readonly number[], from: number, to: number): number[] {
  const days = new Set(ids.filter((id) => isDay(id) && dayOf(id) >= from && dayOf(id) + daySeconds <= to));
  return ids.filter((id) => (isDay(id) ? days.has(id) : id >= from && id < to && !days.has(dayId(id))));
}

/** Unix timestamps. The end is exclusive. */
export interface Period {
  readonly from: number;
  readonly to: number;
}

/** A client's "now" is slightly old on arrival. */
const presentSeconds = 10;
/** Midnight is a multiple of this in every time zone. */
const zoneSeconds = 900;

/**
 * Rounds a start or an end to the stored resolution, so adjacent periods neither overlap nor leave a gap. The
 * nearest UTC day keeps the date of a local midnight.
 */
export function roundBoundary(time: number, now: number): number {
  if (time < hourlySince(now)) return Math.max(retainedSince(now), dayOf(time + daySeconds / 2));
  const isPresent = time >= now || time > now - Math.min(presentSeconds, now % zoneSeconds);
  return isPresent ? Math.ceil(now / hourSeconds) * hourSeconds : hourOf(time);
}

/** The period of equal length that ends where this one starts. For whole UTC months, as many months. */
export function previousPeriod({ from, to }: Period): Period {
  const [start, end] = [new Date(from * 1000), new Date(to * 1000)];
  const isMonthStart = (date: Date): boolean => date.toISOString().endsWith("-01T00:00:00.000Z");
  if (!isMonthStart(start) || !isMonthStart(end)) return { from: 2 * from - to, to: from };
  const months = (date: Date): number => 12 * date.getUTCFullYear() + date.getUTCMonth();
  return { from: start.setUTCMonth(start.getUTCMonth() - (months(end) - months(start))) / 1000, to: from };
}
