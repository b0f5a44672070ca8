// core: pure

/** A part of a page. Its texts are Markdown on one line. */
export type Block =
  | { readonly form: "heading"; readonly depth: number; readonly text: string }
  | { readonly form: "paragraph"; readonly indent: number; readonly mark: string; readonly text: string }
  | { readonly form: "code"; readonly lines: readonly string[] }
  | { readonly form: "table"; readonly rows: readonly (readonly string[])[] };

const fence = /^( *)```/;
const heading = /^(#{1,6}) (.*)/;
const paragraph = /^( *)((?:[-*]|\d+\.) )?(.*)/;
const beginsBlock = /^ *(?:$|```|#{1,6} |\||<!--|(?:[-*]|\d+\.) )/;

/** Reads as much of Markdown as the manual uses, and leaves out its comments. */
export function blocksOf(markdown: string): readonly Block[] {
  const lines = markdown.replace(/(?<=\S)<!--.*?-->/g, "").split("\n");
  const takeUntil = (isEnd: (line: string) => boolean): string[] => {
    const end = lines.findIndex(isEnd);
    return lines.splice(0, end === -1 ? lines.length : end);
  };
  const blockAt = (line: string): Block | null => {
    const [, hashes, title = ""] = heading.exec(line) ?? [];
    if (hashes !== undefined) return { form: "heading", depth: hashes.length, text: title };
    const margin = fence.exec(line)?.[1];
    if (margin !== undefined) {
      const code = takeUntil((one) => fence.test(one)).map((one) => one.slice(margin.length));
      lines.shift();
      return { form: "code", lines: code };
    }
    if (isRow(line))
      return { form: "table", rows: [line, ...takeUntil((one) => !isRow(one)).slice(1)].map(cellsOf) };
    const [, indent = "", mark = "", first = ""] = paragraph.exec(line) ?? [];
    if (first === "") return null;
    const text = [first, ...takeUntil((one) => beginsBlock.test(one))].map((one) => one.trim()).join(" ");
    return { form: "paragraph", indent: indent.length, mark, text };
  };

  const blocks: Block[] = [];
  for (let line = lines[0]; line !== undefined; line = lines[0]) {
    const isComment = line.trimStart().startsWith("<!--");
    if (isComment) takeUntil((one) => one.includes("-->"));
    lines.shift();
    const block = isComment ? null : blockAt(line);
    if (block !== null) blocks.push(block);
  }
  return blocks;
}

/** The anchors of the headings of this depth, or of all. */
export function anchorsOf(blocks: readonly Block[], depth?: number): readonly string[] {
  return blocks.flatMap((block) =>
    block.form === "heading" && block.depth === (depth ?? block.depth) ? [anchorOf(block.text)] : [],
  );
}

/** The heading with this anchor and all that stands below it; nothing where there is no such heading. */
export function sectionOf(blocks: readonly Block[], anchor: string): readonly Block[] {
  const start = blocks.findIndex((block) => block.form === "heading" && anchorOf(block.text) === anchor);
  const first = blocks[start];
  if (first?.form !== "heading") return [];
  const end = blocks.findIndex(
    (block, at) => at > start && block.form === "heading" && block.depth <= first.depth,
  );
  return blocks.slice(start, end === -1 ? undefined : end);
}

/** As GitHub makes it. */
function anchorOf(title: string): string {
  return title
    .toLowerCase()
    .replace(/\]\([^)]*\)|[^\p{L}\d_ -]/gu, "")
    .replaceAll(" ", "-");
}

function isRow(line: string): boolean {
  return line.trimStart().startsWith("|");
}

function cellsOf(row: string): string[] {
  const cells = row.split(/(?<!\\)\|/).slice(1, -1);
  return cells.map((cell) => cell.trim().replaceAll("\\|", "|").replaceAll("<br>", ", "));
}
