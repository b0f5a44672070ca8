import { readFileSync } from "node:fs";
import { join } from "node:path";
import { repositoryRoot } from "./workspace.ts";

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

export function capitalized(text: string): string {
  return text.replace(/^(?!etcd|nvidia|systemd|v[A-Z]|infoROM)./, (first) => first.toUpperCase());
}

/** A page whose introduction is edited in place. Only the reference below the marker is generated. */
export function pageWithReference(path: string, source: string, blocks: readonly string[]): GeneratedPage {
  const marker = "<!-- Do not edit below this line. -->";
  const [introduction = ""] = readFileSync(join(repositoryRoot, path), "utf8").split(marker);
  return manualPage(path, source, [introduction.trimEnd(), marker, ...blocks]);
}

/** A page of the manual. Only somebody who opens its file sees where its words stand. */
export function manualPage(path: string, source: string, blocks: readonly string[]): GeneratedPage {
  const note = `<!-- Generated from ${source}. To update, run: npx --yes pnpm@12 run docs -->`;
  return { path, text: `${[...blocks, note].join("\n\n")}\n` };
}
