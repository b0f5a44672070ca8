// core: pure

export type Cell = string | number | null;

/**
 * One RFC 4180 record. An apostrophe keeps text from becoming a formula. It is also needed after a
 * semicolon or a comma, because a spreadsheet that expects another delimiter ignores the quotes.
 */
export function csvLine(cells: readonly Cell[]): string {
  return `${csvCells(cells)}\r\n`;
}

/** Part of a record. */
export function csvCells(cells: readonly Cell[]): string {
  return cells.map((cell) => (typeof cell === "string" ? textCell(cell) : (cell ?? ""))).join(",");
}

function textCell(text: string): string {
  if (/^\w[\w.:-]*$/.test(text)) return text;
  const safe = text
    // Format characters are invisible, and some reverse the text. Several scripts need the two joiners.
    .replace(/(?!\p{Join_Control})[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, " ")
    .replace(/(?<=^|[;,])(?=[\s"\p{Cf}]*[=+\-@＝＋－＠])/gu, "'");
  return /[",;\s]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}
