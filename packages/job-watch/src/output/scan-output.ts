import { setImmediate as nextTurn } from "node:timers/promises";
import { createLogScanner, type ScannedFinding } from "@ringrift/diagnosis";
import { suspectNumbers } from "@ringrift/diagnosis/internal";
import { endOrder, type LogFinding, logFindingSchema } from "@ringrift/protocol/internal";
import type { KnownRank } from "../ranks/known-rank.ts";
import { hasOwnError } from "../ranks/run-end.ts";

const sliceBytes = 64 * 1024;
/** `ringrift.py` cuts an error message at this length. */
const reportedLength = 100;

/** Applies the rules to a job's output. The schema strips the lines themselves from the result. */
export async function scanOutput(text: string): Promise<readonly LogFinding[]> {
  const scanner = createLogScanner({ isSingleRun: true });
  const bytes = Buffer.from(text);
  for (let at = 0; at < bytes.length; at += sliceBytes) {
    scanner.push(bytes.subarray(at, at + sliceBytes));
    await nextTurn();
  }
  // An unrecognized error says nothing without its text, and the scheduler knows whether the job failed.
  return scanner
    .end()
    .findings.filter(({ rule }) => rule !== "error_message")
    .flatMap((finding) => logFindingSchema.safeParse(toReported(finding)).data ?? []);
}

/** A file name is the job's own text, so only a line of the main script can be reported. */
function toReported(finding: ScannedFinding): LogFinding {
  const { location, script, suspect } = finding;
  const numbers = {
    ...finding.numbers,
    ...(location !== undefined && location.file === script && { scriptLine: location.line }),
    ...(suspect && suspectNumbers(suspect)),
  };
  return { ...finding, ...(Object.keys(numbers).length > 0 && { numbers }) };
}

/** Applies the rules to the errors that `ringrift.py` reported, for a job whose output is unavailable. */
export async function scanReportedErrors(group: readonly KnownRank[]): Promise<readonly LogFinding[]> {
  const lines = group
    .filter(
      (rank) => hasOwnError(rank) || (endOrder(rank.end) === 2 && (rank.end ?? "").length < reportedLength),
    )
    .toSorted((a, b) => a.processAt - b.processAt)
    .flatMap(({ rank, end }) =>
      ["Traceback (most recent call last):", end].map(
        (line) => `${rank === null ? "" : `[rank${rank}]: `}${line}\n`,
      ),
    );
  return lines.length === 0 ? [] : await scanOutput(lines.join(""));
}
