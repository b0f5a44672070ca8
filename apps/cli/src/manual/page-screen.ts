import { styleText } from "node:util";
import { screenWidth, table, wrap } from "../screens/table.ts";
import type { Block } from "./markdown.ts";

/** Longer lines are hard to read. A pager gets these too. */
const widest = 100;
const code = /(`[^`]+`)/;
/** Stands for the blanks of a command while lines are broken, so that the command stays on one line. */
const glue = "\u00a0";
const link = /(!?)\[((?:`[^`]+`|[^[\]`])*)\]\(([^)\s]+)\)/g;

/**
 * A page of the manual for a terminal. Commands stay as they are, so that people can copy them.
 *
 * @param wayTo What to type or to open for the target of a link; null where only its text is to stay.
 */
export function pageScreen(blocks: readonly Block[], wayTo: (target: string) => string | null): string {
  const width = Math.min(screenWidth(), widest);
  const plain = (text: string): string =>
    withoutMarks(
      text.replace(link, (_, picture: string, words: string, target: string) => {
        // The name of a fault or of a check is the way to it.
        const way = words === `\`${target.split("#")[1]}\`` ? null : wayTo(target);
        return `${picture === "" ? "" : "Image: "}${words}${way === null ? "" : ` (${way})`}`;
      }),
    ).replace(/`[^`]+`/g, (command) =>
      command.length > width - 10 ? command : command.replaceAll(" ", glue),
    );
  const textOf = (block: Block): string => {
    if (block.form === "code") return codeText(block.lines.join("\n"));
    if (block.form === "table")
      return tableText(
        block.rows.map((row) => row.map(plain)),
        width,
      );
    if (block.form === "heading") return headingText(plain(block.text).replaceAll("`", ""), block.depth);
    const start = " ".repeat(block.indent) + block.mark;
    return start + wrap(plain(block.text), start.length, width).trimStart();
  };
  const isItem = (block: Block | undefined): boolean => block?.form === "paragraph" && block.mark !== "";
  return blocks
    .map((block, at) => textOf(block) + (isItem(block) && isItem(blocks[at + 1]) ? "\n" : "\n\n"))
    .join("")
    .replaceAll(glue, " ")
    .trimEnd();
}

/** Backquotes stay, as in messages: they say where a command ends. */
function withoutMarks(text: string): string {
  const outside = (part: string): string =>
    part
      .replace(/(?<![\\\s*])\*+|(?<![\\*])\*+(?![\s*])/g, "")
      .replace(/<(https?:[^>]+)>|\\([*_<[#])/g, "$1$2");
  return text
    .split(code)
    .map((part, at) => (at % 2 === 0 ? outside(`x${part}x`).slice(1, -1) : part))
    .join("");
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
