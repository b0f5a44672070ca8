import { barEnd } from "./progress-bar.ts";

/** Longer lines are discarded. verl prints up to 10 KB, and Docker's escapes enlarge its 16 KiB records. */
const maxLineLength = 65_536;

export interface LineSplitter {
  push(text: string): void;
  /** Discards the unfinished line, and the input up to the next line. */
  skip(): void;
}

const recordStart = /^(?:\{"log":"|\d{4}-[\d-]{5}T[\d:.Z+-]{9,24} (stdout|stderr) ([FP]) )/;

/** The output in a CRI or Docker JSON record. A partial record has no line feed. */
function unwrap(record: string): { isError: boolean; text: string } | null {
  const [header = "", stream, tag] = recordStart.exec(record) ?? [];
  if (stream !== undefined)
    return { isError: stream === "stderr", text: record.slice(header.length) + (tag === "F" ? "\n" : "") };
  try {
    const parsed = JSON.parse(record) as { log: unknown; stream?: unknown };
    return { isError: parsed.stream === "stderr", text: String(parsed.log) };
  } catch {
    return null;
  }
}

/** A line ends at a line feed, a carriage return or the end of a progress bar, which has neither. */
export function createLineSplitter(take: (line: string) => void, hasRecords = true): LineSplitter {
  const contents = hasRecords ? [createLineSplitter(take, false), createLineSplitter(take, false)] : [];
  const terminator = /[\r\n]/g;
  /** Null while a line is being discarded. */
  let pending: string | null = "";

  function takeBars(line: string): string {
    let rest = line;
    for (let end = barEnd.exec(rest); end !== null; end = barEnd.exec(rest)) {
      const length = end.index + end[0].length;
      if (length > maxLineLength) break;
      take(rest.slice(0, length));
      rest = rest.slice(length);
    }
    return rest;
  }

  function takeRecord(record: string): void {
    const content = unwrap(record);
    if (content !== null) contents[Number(content.isError)]?.push(content.text);
  }

  /** Returns what remains unfinished. */
  function extend(start: string, piece: string, end: string): string | null {
    let line = start + piece;
    const isRecord = hasRecords && recordStart.test(line);
    if (!isRecord && piece.includes("]")) line = takeBars(line);
    if (line.length > maxLineLength) return end === "" ? null : "";
    if (end === "" || (isRecord && end === "\r")) return line + end;
    if (isRecord) takeRecord(line);
    else if (line !== "") take(line);
    return "";
  }

  return {
    push(text) {
      for (let from = 0; from < text.length; ) {
        terminator.lastIndex = from;
        const to = terminator.test(text) ? terminator.lastIndex - 1 : text.length;
        if (pending !== null) pending = extend(pending, text.slice(from, to), text.charAt(to));
        else if (to < text.length) pending = "";
        from = to + 1;
      }
    },
    skip() {
      pending = null;
      for (const content of contents) content.skip();
    },
  };
}
