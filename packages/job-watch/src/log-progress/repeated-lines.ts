// core: pure

/** Enough for the parser to recognize a format, or a persistent NaN. */
const keptLines = 5;

/**
 * Of consecutive lines that differ only in their digits, keeps the first and the last few. Parsing all lines of a fast
 * job would be most of the cost of following it.
 */
export function withoutRepeatedLines(text: string): string {
  if (!text.includes("%|")) return thin(text, text.replace(/\d+/g, ""), "\n", keptLines);
  // Training and evaluation bars can differ only in their totals. Text between two redraws is always kept.
  const shapes = text.replace(/(?<![\d/])\d+/g, "").replaceAll("\n", (_, at: number) => String(at));
  return thin(text, shapes, "\r", 1);
}

function thin(text: string, withoutDigits: string, separator: string, tail: number): string {
  const [lines, shapes] = [text.split(separator), withoutDigits.split(separator)];
  const kept: string[] = [];
  for (let first = 0, end = 1; first < lines.length; end += 1) {
    if (shapes[end] === shapes[first]) continue;
    kept.push(lines[first] ?? "", ...lines.slice(Math.max(first + 1, end - tail), end));
    first = end;
  }
  return kept.join(separator);
}
