import { setupNote, unmonitoredSources } from "@ringrift/presentation/internal";
import type { CheckReport } from "@ringrift/protocol";
import { glyphs, stateWord, tint, wrap } from "./table.ts";

/** The setup note as one block of a screen, or no block. @param nodes The unmonitored sources of each node. */
export function setupNoteBlocks(nodes: readonly (readonly string[])[]): string[] {
  const note = setupNote(nodes);
  return note === undefined ? [] : [`${wrap(note.title, 0)}\n${tint(wrap(note.text, 2), "dim")}`];
}

export function isUnmonitored(check: CheckReport): boolean {
  return check.state === "not_applicable" && unmonitoredSources([check]).length > 0;
}

/** The STATE column of a check. */
export function checkStateWord(check: CheckReport): string {
  return isUnmonitored(check) ? tint(`${glyphs.dim} not monitored`, "dim") : stateWord(check.state);
}
