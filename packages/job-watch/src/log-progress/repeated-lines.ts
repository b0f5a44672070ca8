// core: pure

/** Enough for the parser to recognize a format, or a persistent NaN. */
const keptLines = 5;

/**
 * Of consecutive lines that differ only in their digits, keeps the first and the last few. Parsing all lines of a fast
 * job would be most of the cost of following it.
 */
export function withoutRepeatedLines(text: string): string {
  // Training and evaluation bars can differ only in their digits too.
  if (text.includes("%|")) return text;
  const lines = text.split("\n");
  const shapes = text.replace(/\d+/g, "").split("\n");
  const kept: string[] = [];
  for (let first = 0, end = 1; first < lines.length; end += 1) {
    if (shapes[end] === shapes[first]) continue;
    kept.push(lines[first] ?? "", ...lines.slice(Math.max(first + 1, end - keptLines), end));
    first = end;
  }
  return kept.join("\n");
}
