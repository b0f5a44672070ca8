import type { LogEvidence, LogFile, LogQuote, LogReport } from "../diagnose/log-report.ts";
import { cleanText } from "./clean-text.ts";
import { tint, wrap } from "./table.ts";

const labelWidth = 20;

const meanings: Readonly<Record<LogReport["verdict"], string>> = {
  node: "a node's hardware or driver",
  network: "the network between the nodes",
  storage: "a disk or file system",
  job: "the job's code, data or configuration",
  scheduler: "the scheduler stopped the job",
  unknown: "the job failed, but the logs do not show why",
  none: "no failure found",
};

function field(label: string, text: string): string {
  return tint(label.padEnd(labelWidth), "dim") + wrap(text, labelWidth).trimStart();
}

function nameOf(file: string): string {
  return file === "-" ? "stdin" : cleanText(file);
}

function evidenceLines({ file, line, role, rank, text }: LogEvidence): string {
  const note = rank === null ? role : `${role}, rank ${rank}`;
  return `  ${nameOf(file)}:${line}  ${tint(`(${note})`, "dim")}\n${wrap(cleanText(text), 4)}`;
}

function quoteBlock(heading: string, quotes: readonly (LogQuote | null)[]): string[] {
  const lines = quotes.flatMap((quote) =>
    quote === null ? [] : `  ${nameOf(quote.file)}:${quote.line}\n${wrap(cleanText(quote.text), 4)}`,
  );
  return lines.length === 0 ? [] : [heading, ...lines];
}

function skippedNotes([first, ...others]: readonly string[]): string[] {
  const more = others.length === 0 ? "" : ` and ${others.length} more`;
  return first === undefined ? [] : [`Skipped earlier attempts or jobs: ${nameOf(first)}${more}.`];
}

function locationText({ file, line, function: name }: NonNullable<LogReport["location"]>): string {
  return cleanText(`${file}:${line}${name === null ? "" : ` in ${name}`}`);
}

function unreadableNotes(files: readonly LogFile[]): string[] {
  const notes = files
    .filter(({ content }) => content !== "text")
    .map(
      ({ file, content }) => `${nameOf(file)} ${content === "empty" ? "is empty" : "contains binary data"}.`,
    );
  return notes.length > 3
    ? [...notes.slice(0, 2), `${notes.length - 2} more files are empty or binary.`]
    : notes;
}

function progressFields({ progress, epoch, invalidLoss }: LogReport): string[] {
  const { step } = progress;
  const loss = invalidLoss ?? progress.loss;
  const parts = [
    ...(epoch === null ? [] : [`epoch ${epoch}`]),
    ...(step === null ? [] : [`step ${step.toLocaleString("en-US")}`]),
    ...(loss === null ? [] : [`loss ${typeof loss === "string" ? loss : Number(loss.toPrecision(5))}`]),
  ];
  return parts.length === 0 ? [] : [field("Progress", parts.join(", "))];
}

function noFailureFields({ files, evidence }: LogReport, progress: readonly string[]): string[] {
  if (evidence.length === 0 && files.every(({ content }) => content !== "text"))
    return [
      field("Verdict", "none (no log text to diagnose)"),
      field("Next step", "Pass the job's standard output and standard error."),
    ];
  const lines = files.reduce((sum, file) => sum + file.lines, 0);
  const verdict = field(
    "Verdict",
    `none (${meanings.none} in ${lines.toLocaleString("en-US")} ${lines === 1 ? "line" : "lines"})`,
  );
  if (evidence.length > 0) return [verdict, ...progress];
  const advice =
    "A job that hangs or is killed can leave no message. If it failed, add standard error and the other nodes' logs.";
  return [verdict, ...progress, field("Next step", advice)];
}

function failureFields(
  { verdict, rank, host, summary, action, location }: LogReport,
  progress: readonly string[],
): string[] {
  const exclusion = host === null ? "" : ` With Slurm, add --exclude=${host}`;
  return [
    field("Verdict", `${tint(verdict, verdict === "unknown" ? "warn" : "bad")} (${meanings[verdict]})`),
    field(verdict === "unknown" ? "Symptom" : "Cause", summary ?? ""),
    ...(location === null ? [] : [field("Location", locationText(location))]),
    field("First failing rank", rank === null ? "not identified" : String(rank)),
    ...progress,
    field("Next step", `${action ?? ""}${exclusion}`),
  ];
}

export function diagnoseScreen(report: LogReport): string {
  const blocks = [
    (report.verdict === "none" ? noFailureFields : failureFields)(report, progressFields(report)),
    report.evidence.length === 0 ? [] : ["Deciding lines", ...report.evidence.map(evidenceLines)],
    quoteBlock("NCCL's last error (can be an earlier warning)", report.ncclErrors),
    quoteBlock("Last error (the log may hold several runs)", [report.laterError]),
    quoteBlock("Ignored error of an earlier run (the log holds several runs)", [report.earlierError]),
    [...skippedNotes(report.skipped), ...unreadableNotes(report.files)],
  ];
  return blocks.flatMap((lines) => (lines.length === 0 ? [] : [lines.join("\n")])).join("\n\n");
}
