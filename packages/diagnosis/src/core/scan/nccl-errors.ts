import { createContinuations } from "./continuations.ts";
import type { LogLine } from "./log-line.ts";
import { excerpt } from "./rule-match.ts";
import type { QuotedLine } from "./scanned-finding.ts";

export const lastErrorPhrase = "Last error:";
const maxErrors = 3;
/** What follows the heading if NCCL has nothing to say. */
const otherText =
  /^\s*(?:Exception raised from|frame #|Traceback|terminate called|During handling|The above|srun:|slurmstepd|nccl\w+:)|[WEI]\d{3,4} \d\d:|NCCL (?:INFO|error)|Last error:/;

/** Collects what NCCL prints after `Last error:`. */
export interface NcclErrors {
  /** Returns whether the line is such an explanation. */
  read(line: LogLine): boolean;
  /** The first different explanations. */
  since(lineNumber: number): QuotedLine[];
  /** Makes room for those of another run. */
  noteBoundary(): void;
}

export function createNcclErrors(): NcclErrors {
  const headings = createContinuations<true>();
  const shapes = new Set<string>();
  let errors: QuotedLine[] = [];
  return {
    since: (lineNumber) => errors.filter(({ line }) => line >= lineNumber).slice(0, maxErrors),
    noteBoundary() {
      if (shapes.size > 0) errors = errors.slice(-maxErrors);
      shapes.clear();
    },
    read(line) {
      const isNext = headings.take(line) === true && !otherText.test(line.body) && !otherText.test(line.text);
      const [before = "", after] = line.body.split(lastErrorPhrase, 2);
      const inline = after !== undefined && /^\s*$|nccl/i.test(before) ? after.trim() : undefined;
      if (inline === "") headings.expect(line, true);
      const text = isNext ? line.body : inline;
      if (!text) return false;
      const shape = text.replace(/\d+/g, "");
      if (shapes.size < maxErrors && !shapes.has(shape)) {
        shapes.add(shape);
        errors.push({ line: line.number, rank: line.rank, text: excerpt(text) });
      }
      return true;
    },
  };
}
