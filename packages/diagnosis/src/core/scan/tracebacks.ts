import type { CallSite } from "../rules/call-sites.ts";
import type { LogLine } from "./log-line.ts";
import type { SourceLocation } from "./scanned-finding.ts";
import {
  type Chain,
  isSourceCode,
  parseException,
  parseFrame,
  parseHeader,
  parseHeading,
  type Reach,
} from "./traceback-syntax.ts";

/** The last line of a Python traceback. */
export interface RaisedException extends CallSite {
  readonly reach: Reach;
  readonly chain: Chain;
  /** False for a line that only looks like the end of a traceback. */
  readonly hasTraceback: boolean;
  readonly location: SourceLocation | undefined;
  readonly script: string | undefined;
  /** The rank that the traceback comes from, if it says so itself. */
  readonly rank: number | null;
}

export interface TracebackReader {
  /** Returns "quoted" for the parts of a traceback that are no message, such as source code. */
  read(line: LogLine): RaisedException | "quoted" | null;
  /** Whether the line can belong to a traceback that has not ended. */
  isOpenAt(lineNumber: number): boolean;
  /** The header of the traceback in which a log of this length ends, or null. */
  unfinishedAt(lineCount: number): LogLine | null;
}

interface Traceback {
  reach: Reach;
  chain: Chain;
  phase: "announced" | "open" | "closed";
  frames: string[];
  source?: string;
  location?: SourceLocation | undefined;
  script?: string | undefined;
  lastLine: number;
  rank: number | null;
}

/** PyTorch re-raises a worker's exception with the original traceback in its message. */
const wrapper = /Caught \w+ in (?:DataLoader worker|replica|pin memory)/;
const maxHeadingLines = 16;
const maxWriters = 4096;
/** Other writers' lines can separate the lines of one traceback. */
const maxGapLines = 300;

function positionOf(open: Traceback | undefined, distance: number): "outside" | "inside" | "after_frame" {
  if (open === undefined) return "outside";
  return open.frames.length > 0 && distance <= 4 ? "after_frame" : "inside";
}

/** Follows the tracebacks of a log, separately for each writer. */
export function createTracebackReader(): TracebackReader {
  const tracebacks = new Map<string, Traceback>();
  let lastPartLine = Number.NEGATIVE_INFINITY;
  let unfinished: LogLine | null = null;

  function begin(line: LogLine, start: Pick<Traceback, "reach" | "chain" | "phase">): Traceback {
    if (tracebacks.size >= maxWriters) tracebacks.clear();
    const { reach, chain, phase } = start;
    const traceback = { reach, chain, phase, frames: [], lastLine: line.number, rank: null };
    tracebacks.set(line.writer, traceback);
    return traceback;
  }

  function readHeader(line: LogLine, known: Traceback | undefined): boolean {
    const header = parseHeader(line.text);
    if (header === null) return false;
    // A heading can stand alone, and must not hide the next real traceback.
    const isStale = known?.reach === "aside" && line.number - known.lastLine > maxHeadingLines;
    const announced = known?.phase === "announced" && !isStale ? known : undefined;
    // Several threads without prefixes can print their headers before any of them ends.
    const isSibling = known?.phase === "open" && known.reach === "aside" && line.number - known.lastLine < 3;
    const reach = isSibling || header.isWarning ? "aside" : (announced?.reach ?? "unknown");
    const traceback = begin(line, { reach, chain: announced?.chain ?? null, phase: "open" });
    Object.assign(traceback, { rank: header.rank, location: announced?.location, script: announced?.script });
    unfinished = reach === "aside" ? null : line;
    return true;
  }

  function readFrame(line: LogLine, known: Traceback | undefined): boolean {
    const frame = parseFrame(line.body);
    if (frame === null) return false;
    // A syntax error in the main script has no header.
    const isNew =
      known === undefined ||
      (known.phase === "closed" && frame.reach === "top" && frame.location?.function === null);
    const traceback = !isNew ? known : begin(line, { reach: "unknown", chain: null, phase: "open" });
    if (traceback.frames.length === 0 && traceback.reach === "unknown") traceback.reach = frame.reach;
    if (traceback.reach === "aside") unfinished = null;
    traceback.phase = "open";
    traceback.frames = [...traceback.frames.slice(-2), frame.text];
    traceback.lastLine = line.number;
    traceback.source = "";
    traceback.location = frame.location ?? traceback.location;
    if (traceback.reach === "top" && frame.reach === "top") traceback.script ??= frame.location?.file;
    return true;
  }

  function close(
    line: LogLine,
    raised: { name: string; message: string },
    traceback: Traceback | undefined,
  ): RaisedException {
    if (traceback !== undefined) Object.assign(traceback, { phase: "closed", lastLine: line.number });
    lastPartLine = Number.NEGATIVE_INFINITY;
    unfinished = null;
    const {
      reach = "unknown",
      chain = null,
      frames = [],
      rank = null,
      source = "",
      location,
      script,
    } = traceback ?? {};
    return {
      ...raised,
      reach,
      chain,
      rank,
      source,
      location,
      script,
      hasTraceback: traceback !== undefined,
      frames: frames.join("\n"),
    };
  }

  function readMessage(line: LogLine, known: Traceback | undefined): RaisedException | "quoted" | null {
    const open = known?.phase === "closed" ? undefined : known;
    const distance = line.number - (known?.lastLine ?? 0);
    const raised = parseException(line.body, positionOf(open, distance));
    if (raised === null) {
      const followsFrame = open !== undefined && distance === 1 && line.body.startsWith("  ");
      if (followsFrame) open.source = line.body.slice(0, 200);
      return followsFrame || isSourceCode(line.body) ? "quoted" : null;
    }
    if (open !== undefined && wrapper.test(raised.message)) {
      Object.assign(open, { phase: "announced", frames: [], lastLine: line.number });
      return "quoted";
    }
    // Writers without prefixes interleave, so a second message can follow the end of "the" traceback.
    const sibling = known?.reach === "aside" && distance <= 2 ? known : undefined;
    return close(line, raised, open ?? sibling);
  }

  return {
    isOpenAt: (lineNumber) => lineNumber - lastPartLine <= maxGapLines,
    unfinishedAt: (lineCount) => (lineCount - lastPartLine <= 5 ? unfinished : null),
    read(line) {
      const stored = tracebacks.get(line.writer);
      const known = stored !== undefined && line.number - stored.lastLine <= maxGapLines ? stored : undefined;
      const heading = parseHeading(line.body, known?.reach ?? "unknown");
      if (heading !== null) begin(line, { ...heading, phase: "announced" });
      else if (!readHeader(line, known) && !readFrame(line, known)) return readMessage(line, known);
      lastPartLine = line.number;
      return "quoted";
    },
  };
}
