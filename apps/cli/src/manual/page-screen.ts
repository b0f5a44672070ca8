import { styleText } from "node:util";
import type { MarkedToken, Token, Tokens } from "marked";
import { screenWidth, table, wrap } from "../screens/table.ts";
import { inlineText, type Section } from "./markdown.ts";

/** Longer lines are hard to read. A pager gets these too. */
const widest = 100;
/** Stands for the blanks of a command while lines are broken, so that the command stays on one line. */
const glue = "\u00a0";

/**
 * A page of the manual for a terminal. Commands stay as they are, so that people can copy them.
 *
 * @param wayTo What to type or to open for the target of a link; null where only its text is to stay.
 */
export function pageScreen(sections: readonly Section[], wayTo: (target: string) => string | null): string {
  const width = Math.min(screenWidth(), widest);
  const linkText = (text: string, { type, href }: Tokens.Link | Tokens.Image): string => {
    // A URL, and the name of a fault or a check, already say where they lead.
    const way = text === href || text === `\`${href.split("#")[1]}\`` ? null : wayTo(href);
    return `${type === "image" ? "Image: " : ""}${text}${way === null ? "" : ` (${way})`}`;
  };
  const plain = (tokens: readonly Token[]): string =>
    inlineText(tokens, linkText).replace(/`[^`]+`/g, (command) =>
      command.length > width - 10 ? command : command.replaceAll(" ", glue),
    );
  const itemText = ({ tokens }: Tokens.ListItem, marker: string): string => {
    const blocks = tokens.filter(({ type }) => type !== "space");
    const texts = blocks.map((block) => blockText(block, marker.length));
    const separator = blocks.every(({ type }) => type === "text" || type === "list") ? "\n" : "\n\n";
    return marker + texts.join(separator).trimStart();
  };
  const blockText = (token: Token, indent: number): string => {
    const block = token as MarkedToken;
    if (block.type === "code") return codeText(block.text);
    if (block.type === "table")
      return tableText(
        [block.header, ...block.rows].map((row) => row.map(({ tokens }) => plain(tokens))),
        width,
      );
    if (block.type !== "list") return wrap(plain([block]), indent, width);
    const markerOf = (at: number): string => (block.ordered ? `${Number(block.start) + at}. ` : "- ");
    const items = block.items.map((item, at) => itemText(item, " ".repeat(indent) + markerOf(at)));
    return items.join(items.some((item) => item.includes("\n\n")) ? "\n\n" : "\n");
  };
  return sections
    .flatMap(({ title, depth, blocks }) => [
      headingText(title, depth),
      ...blocks.map((block) => blockText(block, 0)),
    ])
    .join("\n\n")
    .replaceAll(glue, " ");
}

/** A shell does not find the end of a here-document behind blanks. */
function codeText(text: string): string {
  return text.includes("<<") ? text : text.replace(/^(?=.)/gm, "    ");
}

function headingText(text: string, depth: number): string {
  const bold = styleText("bold", text, { stream: process.stdout });
  const line = ["=", "-", "."][depth - 1];
  return line === undefined ? `${bold}:` : `${bold}\n${line.repeat(text.length)}`;
}

/** Columns where they leave half of the screen to the last one. Else each row is a paragraph. */
function tableText([names = [], ...rows]: readonly (readonly string[])[], width: number): string {
  const widthOf = (column: number): number =>
    Math.max(...[names, ...rows].map((row) => row[column]?.length ?? 0)) + 2;
  const before = names.slice(1).reduce((sum, _, column) => sum + widthOf(column), 0);
  if (before <= width / 2) return table(names, rows, width);
  const lineOf = (cell: string, column: number): string => {
    if (column === 0) return wrap(cell, 0, width);
    return wrap(names.length > 2 && names[column] !== "" ? `${names[column]}: ${cell}` : cell, 4, width);
  };
  return rows
    .map((row) => row.flatMap((cell, column) => (cell === "" ? [] : [lineOf(cell, column)])).join("\n"))
    .join("\n\n");
}
