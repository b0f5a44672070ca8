import {
  createLogScanner,
  describeFinding,
  diagnoseLogs,
  type FindingDescription,
  type ScannedFinding,
  type Verdict,
} from "@ringrift/diagnosis";
import { describeLead, leadSuspect, type Suspect, withSuspectText } from "@ringrift/diagnosis/internal";
import { findLogs } from "./log-directory.ts";
import { readLog } from "./log-input.ts";
import { createProgressSearch, type ProgressSearch, type ReachedProgress } from "./log-progress.ts";

export interface LogFile {
  readonly file: string;
  readonly lines: number;
  readonly content: "text" | "binary" | "empty";
}

export interface LogEvidence extends ScannedFinding, Pick<FindingDescription, "role" | "summary"> {
  readonly file: string;
}

export type LogQuote = Pick<LogEvidence, "file" | "line" | "rank" | "text">;
type FileFinding = ScannedFinding & { readonly file: string };

interface FileScan extends Pick<LogReport, "ncclErrors" | "earlierError"> {
  readonly log: LogFile;
  readonly findings: readonly FileFinding[];
  readonly lastError: LogQuote | null;
}

/** The result of `ringrift diagnose`, as `--json` prints it. */
export interface LogReport {
  readonly schema: "ringrift.diagnosis/1";
  readonly verdict: Verdict | "none";
  readonly rank: number | null;
  /** The faulty host, if the verdict is `node` and the log names it. */
  readonly host: string | null;
  /** Who the log points to, whatever the verdict. */
  readonly suspect: Suspect | null;
  readonly summary: string | null;
  readonly action: string | null;
  /** How far the last run got. */
  readonly progress: Pick<ReachedProgress, "step"> & { readonly loss: number | "NaN" | null };
  /** As printed, where `progress.loss` is `"NaN"` for any invalid loss. */
  readonly invalidLoss?: Exclude<ReachedProgress["loss"], number | null>;
  /** Only if the step restarts in each epoch, or the log has no steps. */
  readonly epoch: number | null;
  readonly evidence: readonly LogEvidence[];
  /** The last frame in the user's code. */
  readonly location: NonNullable<ScannedFinding["location"]> | null;
  readonly ncclErrors: readonly LogQuote[];
  /** The error of an earlier run in the same log, which was ignored. */
  readonly earlierError: LogQuote | null;
  /** A different error after the deciding one, which may be from a later run. */
  readonly laterError: LogQuote | null;
  readonly files: readonly LogFile[];
  /** The earlier attempts, runs and jobs in a directory. */
  readonly skipped: readonly string[];
}

const maxNcclErrors = 3;
const sampleBytes = 1024 * 1024;
/** Text has almost no control characters other than whitespace and escape codes; random data has 10%. */
const maxControlRatio = 0.05;

function countControlBytes(bytes: Uint8Array): number {
  return bytes.reduce(
    (count, byte) => count + Number(byte < 8 || (byte > 13 && byte < 32 && byte !== 27)),
    0,
  );
}

async function scanFile(file: string, progress: ProgressSearch): Promise<FileScan> {
  const scanner = createLogScanner();
  let sampled = 0;
  let controls = 0;
  let isBlank = true;
  for await (const chunk of readLog(file)) {
    const before = scanner.progressLines();
    scanner.push(chunk);
    progress.push(chunk, scanner.progressLines() > before);
    isBlank &&= chunk.every((byte) => byte === 32 || (byte >= 9 && byte <= 13));
    if (sampled >= sampleBytes) continue;
    sampled += chunk.length;
    controls += countControlBytes(chunk);
  }
  const { findings, lineCount, ncclErrors = [], earlierError, lastError } = scanner.end();
  progress.endFile(earlierError ? lineCount - earlierError.line : null);
  const quote = ({ line, rank, text }: Omit<LogQuote, "file">): LogQuote => ({ file, line, rank, text });
  const content = controls > sampled * maxControlRatio ? "binary" : "text";
  return {
    log: { file, lines: lineCount, content: isBlank ? "empty" : content },
    findings: findings.map((finding) => ({ file, ...finding })),
    ncclErrors: ncclErrors.map(quote),
    earlierError: earlierError ? quote(earlierError) : null,
    lastError: lastError ? quote(lastError) : null,
  };
}

/** The host of the deciding line or, failing that, the one that torchrun gives for the failing rank. */
function faultyHost(deciding: readonly ScannedFinding[], rank: number | null): string | null {
  const root = deciding.find((finding) => finding.rule === "root_cause" && finding.rank === rank);
  const host = deciding[0]?.host ?? root?.host;
  // The pattern makes the name safe in a shell command.
  return host !== undefined && /^(?!localhost)\w[\w.-]*$/.test(host) ? host : null;
}

/** Ranks print the same message with their own numbers. */
function shapeOf({ text }: LogQuote): string {
  return text.replace(/[\d\s.]+|[KMG]iB/g, "").slice(0, 80);
}

function laterError(scans: readonly FileScan[], lead: FileFinding | undefined): LogQuote | null {
  const last = scans.find(({ log }) => log.file === lead?.file)?.lastError;
  if (!lead || !last || last.line <= lead.line) return null;
  return last.rank === lead.rank && shapeOf(last) !== shapeOf(lead) ? last : null;
}

/** Adds the text that only the log's owner may see. */
function withLogText(
  summary: string,
  lead: FileFinding | undefined,
  ncclErrors: readonly LogQuote[],
): string {
  const quoted = ncclErrors.find(
    ({ file, line }) => file === lead?.file && line === lead.numbers?.lastErrorLine,
  );
  if (quoted !== undefined) return `${summary}: ${quoted.text}`;
  return lead?.rule === "error_message" ? `${summary}: ${lead.text}` : summary;
}

/** Diagnoses the logs of one job. @throws RingRiftError if a file cannot be read */
export async function diagnoseFiles(paths: readonly string[]): Promise<LogReport> {
  const selections = [];
  for (const path of paths) selections.push(await findLogs(path));
  const scans = [];
  const files = new Set(selections.flatMap((selection) => selection.files));
  const search = createProgressSearch(files.size);
  for (const file of files) scans.push(await scanFile(file, search));
  const { epoch, step, loss } = search.furthest();
  const diagnosis = diagnoseLogs(scans.map(({ findings }) => findings));
  const { verdict, rank, deciding } = diagnosis;
  const lead = describeLead(diagnosis);
  const ncclErrors = verdict === "none" ? [] : scans.flatMap((scan) => scan.ncclErrors);
  // Logs that name different causes have no single next step.
  const isConflict = verdict === "unknown" && lead?.role === "cause";
  const findings = scans.flatMap((scan) => scan.findings);
  const suspect = isConflict ? undefined : leadSuspect(diagnosis, findings, (finding) => finding.suspect);
  return {
    schema: "ringrift.diagnosis/1",
    verdict,
    rank,
    host: verdict === "node" ? faultyHost(deciding, rank) : null,
    suspect: suspect ?? null,
    summary: isConflict
      ? "The logs show different causes"
      : lead && withLogText(withSuspectText(lead.summary, suspect), deciding[0], ncclErrors),
    action: isConflict
      ? "Compare the times of the lines below, and confirm that the logs belong to one job."
      : (lead?.action ?? null),
    progress: { step, loss: typeof loss === "string" ? "NaN" : loss },
    ...(typeof loss === "string" && { invalidLoss: loss }),
    epoch,
    evidence: deciding.flatMap((finding) => {
      const description = describeFinding(finding);
      return description === null
        ? []
        : [{ ...finding, role: description.role, summary: description.summary }];
    }),
    location: isConflict ? null : (deciding[0]?.location ?? null),
    ncclErrors: [...Map.groupBy(ncclErrors, shapeOf).values()]
      .flatMap(([first]) => first ?? [])
      .slice(0, maxNcclErrors),
    earlierError: scans.find((scan) => scan.earlierError)?.earlierError ?? null,
    laterError: laterError(scans, deciding[0]),
    files: scans.map(({ log }) => log),
    skipped: selections.flatMap(({ skipped }) => skipped),
  };
}
