import { stripVTControlCharacters, styleText } from "node:util";
import { signs, stateText, stateTone } from "@ringrift/presentation/internal";
import { durationText, type StateTone } from "@ringrift/protocol/internal";
import stringWidth from "fast-string-width";

export type Tone = "ok" | "warn" | "bad" | "dim";

/** Colours a word where the terminal can show it; `util.styleText` honours NO_COLOR and pipes. */
export function tint(text: string, tone: Tone): string {
  const format = { ok: "green", warn: "yellow", bad: "red", dim: "gray" } as const;
  return styleText(format[tone], text, { stream: process.stdout });
}

/** Marks the line that keys are about, where the terminal can show it. */
export function highlight(line: string): string {
  return styleText("inverse", line, { stream: process.stdout });
}

const tones: Readonly<Record<StateTone, Tone>> = {
  ok: "ok",
  warning: "warn",
  critical: "bad",
  unknown: "dim",
};
export const glyphs: Readonly<Record<Tone, string>> = {
  ok: signs.ok,
  warn: signs.warning,
  bad: signs.critical,
  dim: signs.unknown,
};

/** How urgent a fault looks. */
export const severityTones = { critical: "bad", warning: "warn", info: "dim" } as const;

/** Glyph and word of a state, so that colour is never the only sign. */
export function stateWord(word: string): string {
  return signed(stateTone(word), stateText(word));
}

/** A text behind the sign of its tone, both in its colour. */
export function signed(tone: StateTone, text: string): string {
  return tint(`${signs[tone]} ${text}`, tones[tone]);
}

/** A last column that is narrower than this is not worth its lines. */
const narrowest = 24;

/** Columns of the terminal, or as many as COLUMNS says; without either, lines are as long as they are. */
export function screenWidth(): number {
  const wanted = Number(process.env.COLUMNS);
  if (wanted > 0) return wanted;
  return process.stdout.isTTY && process.stdout.columns > 0
    ? process.stdout.columns
    : Number.POSITIVE_INFINITY;
}

/** Terminal columns. Most cells of a large table are ASCII, which needs no lookup. */
export function textWidth(text: string): number {
  return /[^ -~]/.test(text) ? stringWidth(text) : text.length;
}

/** `padEnd` by terminal columns: a CJK character or an emoji takes 2, and a combining mark none. */
export function pad(text: string, width: number): string {
  return text + " ".repeat(Math.max(0, width - textWidth(text)));
}

/** The longest prefix of uncolored text that fits into `width` columns without splitting a character. */
function fittingPrefix(text: string, width: number): string {
  let used = 0;
  for (const { segment, index } of new Intl.Segmenter().segment(text)) {
    used += textWidth(segment);
    if (used > width) return text.slice(0, index);
  }
  return text;
}

/** As much of a line as fits into so many columns, in its colours; "…" stands for the rest. */
export function cut(line: string, width: number): string {
  if (textWidth(line) <= width) return line;
  let room = width - 1;
  // Color codes are kept after the cut, so that every color is reset.
  return line.replace(/(\p{Cc}\[[\d;]*m)|\P{Cc}+/gu, (part, color) => {
    if (color !== undefined) return part;
    if (room < 0) return "";
    const kept = textWidth(part) <= room ? part : `${fittingPrefix(part, room)}…`;
    room -= textWidth(part);
    return kept;
  });
}

/**
 * Rows under a heading, columns padded to their widest cell; the last one may have several lines, and is wrapped at the screen's edge.
 * Where long names of nodes leave no room for it, each node has a line of its own.
 */
export function table(
  heading: readonly string[],
  rows: readonly (readonly string[])[],
  width: number = screenWidth(),
): string {
  const all = [heading, ...rows];
  const name = heading.indexOf("NODE");
  if (name === -1 || hasRoom(heading, rows, width)) return tableRows(all, width).join("\n");
  const below = tableRows(
    all.map((cells) => cells.toSpliced(name, 1)),
    width - 2,
  );
  const lines = below.flatMap((text, at) => {
    const node = all[at]?.[name] ?? "";
    const isNew = node !== all[at - 1]?.[name];
    return [...(isNew ? [at === 0 ? tint(node, "dim") : node] : []), text.replace(/^/gm, "  ")];
  });
  return lines.join("\n");
}

/** Whether the last column would have room on the screen. */
export function hasRoom(
  heading: readonly string[],
  rows: readonly (readonly string[])[],
  width: number = screenWidth(),
): boolean {
  return startWidth(columnWidths([heading, ...rows])) + narrowest <= width;
}

/** One column of a table that shows what the screen has room for. */
export interface Column<Row> {
  readonly heading: string;
  readonly cell: (row: Row) => string;
  /** Shown where there is room, the one with the lowest number first. */
  readonly spare?: number;
}

/** A table with the columns that have room. Those of which nothing is known are left out, but not the last one. */
export function columnTable<Row>(columns: readonly Column<Row>[], rows: readonly Row[]): string {
  const draw = (shown: readonly Column<Row>[]) =>
    [shown.map(({ heading }) => heading), rows.map((row) => shown.map(({ cell }) => cell(row)))] as const;
  const known = columns.filter(
    ({ cell }, at) => at === columns.length - 1 || rows.some((row) => cell(row) !== ""),
  );
  let shown = known.filter(({ spare = 0 }) => spare === 0);
  for (const column of known
    .filter((one) => !shown.includes(one))
    .sort((a, b) => (a.spare ?? 0) - (b.spare ?? 0))) {
    const more = known.filter((one) => one === column || shown.includes(one));
    if (hasRoom(...draw(more))) shown = more;
  }
  return table(...draw(shown));
}

/** Each row as text, the heading first. */
function tableRows(rows: readonly (readonly string[])[], width: number): readonly string[] {
  const widths = columnWidths(rows);
  const before = startWidth(widths);
  const room = Math.max(narrowest, width - before);
  return rows.map((cells, at) => {
    const start = cells.slice(0, -1).map((cell, column) => `${pad(cell, widths[column] ?? 0)}  `);
    const [first = "", ...more] = (cells.at(-1) ?? "").split("\n").flatMap((text) => wordLines(text, room));
    const line = `${start.join("")}${first}`.trimEnd();
    return [at === 0 ? tint(line, "dim") : line, ...more.map((text) => " ".repeat(before) + text)].join("\n");
  });
}

/** Columns of the screen before the last one of the table. */
function startWidth(widths: readonly number[]): number {
  return widths.reduce((sum, one) => sum + one + 2, 0);
}

/** Of all columns but the last one. */
function columnWidths(rows: readonly (readonly string[])[]): readonly number[] {
  const [heading = []] = rows;
  return heading
    .slice(0, -1)
    .map((_, column) => rows.reduce((most, row) => Math.max(most, textWidth(row[column] ?? "")), 0));
}

/** Text in lines that fit on the screen, each after so many blanks. */
export function wrap(text: string, indent: number, width: number = screenWidth()): string {
  const blanks = " ".repeat(indent);
  return wordLines(text, Math.max(narrowest, width - indent))
    .map((line) => blanks + line)
    .join("\n");
}

/** Lines of whole words; one that is longer than a line is cut into pieces. */
function wordLines(text: string, room: number): string[] {
  if (textWidth(text) <= room) return [text];
  const lines: string[] = [];
  let line = "";
  for (const word of text.split(" ")) {
    if (line !== "" && textWidth(line) + 1 + textWidth(word) > room) {
      lines.push(line);
      line = word;
    } else line = line === "" ? word : `${line} ${word}`;
    while (textWidth(line) > room && line === stripVTControlCharacters(line)) {
      const piece = fittingPrefix(line, room) || line;
      lines.push(piece);
      line = line.slice(piece.length);
    }
  }
  return line === "" ? lines : [...lines, line];
}

/** How long ago, for people; never for null. */
export function age(seconds: number | null): string {
  return seconds === null ? "never" : `${durationText(seconds)} ago`;
}

/** A moment, seconds since 1970, for people. */
export function dateTime(at: number): string {
  return `${new Date(at * 1000).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

/** An amount of memory, for people. */
export function megabytes(bytes: number): string {
  const amount = bytes / 2 ** 20;
  if (amount >= 2 ** 20) return `${(amount / 2 ** 20).toFixed(1)} TiB`;
  if (amount >= 1024) return `${(amount / 1024).toFixed(1)} GiB`;
  return `${amount < 10 ? amount.toFixed(1) : Math.round(amount)} MiB`;
}
