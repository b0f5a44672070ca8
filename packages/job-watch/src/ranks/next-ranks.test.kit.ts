import type { KnownRank } from "./known-rank.ts";
import { type Look, observeRanks, withoutReplaced } from "./next-ranks.ts";

/** All ranks that run, and those that have ended while others of their run go on. */
export function nextRanks(known: readonly KnownRank[], look: Look, now: number): readonly KnownRank[] {
  return withoutReplaced(observeRanks(known, look, now), look.readings);
}
