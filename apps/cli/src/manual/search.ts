import type { SearchSection } from "@ringrift/presentation/internal";
import { wrap } from "../screens/table.ts";
import { anchorsOf, type Block } from "./markdown.ts";

/** Splits a page at its headings. */
export function searchSections(name: string, blocks: readonly Block[]): SearchSection[] {
  const starts = blocks.flatMap((block, at) => (block.form === "heading" ? [at] : []));
  const texts = blocks.map(textOf);
  const anchors = anchorsOf(blocks);
  return starts.map((start, at) => ({
    // A repeated heading has no anchor of its own.
    address: at === 0 || anchors.indexOf(anchors[at] ?? "") < at ? name : `${name}#${anchors[at]}`,
    page: texts[0] ?? name,
    heading: texts[start] ?? "",
    text: texts.slice(start + 1, starts[at + 1]).join("\n"),
  }));
}

/** Each result is the command that prints the section, followed by an excerpt. */
export function searchScreen(results: readonly SearchSection[]): string {
  return results
    .map(({ address, heading, text }) => `ringrift manual ${address}\n${wrap(text || heading, 4)}`)
    .join("\n\n");
}

function textOf(block: Block): string {
  if (block.form === "code") return block.lines.join("\n");
  const lines = block.form === "table" ? block.rows.slice(1).map((row) => row.join(" · ")) : [block.text];
  return lines.join("\n").replace(/!?\[([^\]]*)\]\([^)]*\)|\*\*|`/g, "$1");
}
