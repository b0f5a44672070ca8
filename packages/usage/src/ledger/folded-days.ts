// core: pure
import type { BlockVersion } from "@ringrift/protocol/internal";
import { isDay } from "./periods.ts";

/**
 * The version of a day whose job rows were folded into the overflow row to save space. Recorded revisions start at 1,
 * so the complete copy supersedes it on every server. Folded copies keep their order among themselves.
 */
export function foldedVersion(day: BlockVersion): BlockVersion {
  return isFolded(day) ? day : { id: day.id, observed: day.observed, revision: 0, nonce: day.revision };
}

export function isFolded({ id, revision, nonce }: BlockVersion): boolean {
  return isDay(id) && revision === 0 && nonce > 0;
}
