// core: pure
import type { DaemonLogLine } from "@ringrift/protocol/internal";

/** What a daemon wrote since the last answer, when each answer has its last lines. `isWhole`: no line between is missing. */
export function newLines(
  before: readonly DaemonLogLine[],
  lines: readonly DaemonLogLine[],
): { readonly lines: readonly DaemonLogLine[]; readonly isWhole: boolean } {
  const texts = lines.map((line) => JSON.stringify(line));
  const known = before.map((line) => JSON.stringify(line));
  const start = known.findIndex((_, at) => known.slice(at).every((text, place) => text === texts[place]));
  if (start === -1) return { lines, isWhole: before.length === 0 };
  return { lines: lines.slice(known.length - start), isWhole: true };
}
