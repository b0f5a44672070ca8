import type { SearchSection } from "@ringrift/presentation/internal";
import type { MarkedToken, Token } from "marked";
import { wrap } from "../screens/table.ts";
import { inlineText, type Section } from "./markdown.ts";

export function searchSections(name: string, sections: readonly Section[]): SearchSection[] {
  return sections.map(({ anchor, title, blocks }, at) => ({
    address: at === 0 ? name : `${name}#${anchor}`,
    page: sections[0]?.title ?? name,
    heading: title,
    text: plainText(blocks).replaceAll("`", ""),
  }));
}

/** Each result is the command that prints the section, followed by an excerpt. */
export function searchScreen(results: readonly SearchSection[], command: string): string {
  return results
    .map(({ address, heading, text }) => `${command} manual ${address}\n${wrap(text || heading, 4)}`)
    .join("\n\n");
}

function plainText(blocks: readonly Token[]): string {
  const linesOf = (block: MarkedToken): readonly string[] => {
    if (block.type === "code") return [block.text];
    if (block.type === "list") return block.items.map(({ tokens }) => plainText(tokens));
    if (block.type !== "table") return [inlineText([block])];
    return block.rows.map((row) => row.map(({ tokens }) => inlineText(tokens)).join(" · "));
  };
  return (blocks as readonly MarkedToken[]).flatMap(linesOf).join("\n");
}
