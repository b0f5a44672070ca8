/** A page that is written from a table in the code. */
export interface GeneratedPage {
  readonly path: string;
  readonly text: string;
}

/** A Markdown table with one line per row; a bar inside a cell is escaped. */
export function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll("|", "\\|").replaceAll("\n", " ")).join(" | ")} |`;
  return [line(head), line(head.map(() => "---")), ...rows.map(line)].join("\n");
}

/** A page of the manual. Only somebody who opens its file sees where its words stand. */
export function manualPage(path: string, source: string, blocks: readonly string[]): GeneratedPage {
  const note = `<!-- Change ${source}, then: npx --yes pnpm@12 run docs -->`;
  return { path, text: `${[...blocks, note].join("\n\n")}\n` };
}
