import { ruleOf } from "../rules/catalog.ts";
import { signalOf } from "../signals.ts";
import { mergeSuspects, type Suspect } from "../suspect.ts";
import { endsInGracePeriod, stopInGracePeriod } from "./grace-period.ts";
import {
  isDeath,
  isSurvivedShellError,
  lastingMessages,
  maxOvertakenLines,
  mayBeHandled,
  withFailedThreads,
} from "./handled-errors.ts";
import type { Position } from "./progress.ts";
import { diesAgain, endsJob, isFinal, isNewRun, isOwnError, type RunBoundary } from "./run-boundary.ts";
import type { ScannedFinding } from "./scanned-finding.ts";

/** Every rank can print the step during which one of them died, and some are a step ahead. */
const stepsToRecover = 3;
/** 13 lines of one form, or 24 different ones. */
const outputToSurvive = 24;
/** A message lists its suspects within this many lines. */
const maxListLines = 12;
const maxCounters = 256;
const maxFindings = 4096;
/** Enough for the first ranks of every rule, even after thousands of victims have filled the list. */
const reservedPerRule = 4;
/** Every new error is compared with the findings so far, as long as they are this few. */
const maxCompared = 64;

/** The findings of a log's latest attempt that training did not survive. */
export interface LogAttempt {
  add(finding: ScannedFinding): void;
  /** Returns the finding with the suspects that it has gained. */
  remove(finding: ScannedFinding): ScannedFinding;
  noteProgress(position: Position, line: number): void;
  /** The job loaded a checkpoint, so any progress that follows belongs to a new attempt. */
  noteResume(): void;
  noteRestart(): void;
  /** A line that a run prints when it starts. */
  noteStart(boundary: RunBoundary): void;
  noteResult(): void;
  /** Output that shows neither progress nor an error. */
  noteOutput(weight: number): void;
  /** A line that continues the latest finding names a suspect. */
  noteSuspect(suspect: Suspect, line: number): void;
  hasTrained(): boolean;
  hasFinished(): boolean;
  /** The line of the latest finding that progress could still cancel, or null. */
  pendingSince(): number | null;
  /** @param hasFinalized A finalizer raised an exception. */
  end(lineCount: number, hasFinalized: boolean): AttemptEnd;
}

interface AttemptEnd {
  readonly findings: ScannedFinding[];
  readonly earlierError: ScannedFinding | undefined;
  readonly lastError: ScannedFinding | undefined;
}

interface AttemptOptions {
  /** The findings so far may be history. */
  onBoundary(): void;
  readonly isSingleRun: boolean;
}

function isLauncherReport(finding: ScannedFinding): boolean {
  const rule = ruleOf(finding);
  return rule?.role === "exit" || rule?.verdict === "scheduler";
}

/** Only the first of the findings with one key is kept. */
function keyOf(finding: ScannedFinding): string {
  return `${finding.rule} ${finding.rank} ${finding.severity} ${signalOf(finding)}`;
}

export function createAttempt({ onBoundary, isSingleRun }: AttemptOptions): LogAttempt {
  const live = new Map<string, ScannedFinding>();
  const countsByRule = new Map<string, number>();
  const positions = new Map<string, Set<string>>();
  /** Fatal findings that other ranks' progress followed. They count again if the launcher reports an exit. */
  let overtaken: ScannedFinding[] = [];
  /** Findings that ordinary output followed. */
  let outlived: ScannedFinding[] = [];
  let output = 0;
  let lastKey = "";
  let stop: ScannedFinding | undefined;
  let hasResumed = false;
  let lastLine = 0;
  /** The findings before a possible start of another run. What follows decides whether they still count. */
  let previous: { readonly findings: ScannedFinding[]; readonly boundary: RunBoundary } | undefined;
  let earlierError: ScannedFinding | undefined;
  let lastError: ScannedFinding | undefined;
  let canHaveEnded = false;
  let hasTrained = false;
  let results = 0;

  const all = (): ScannedFinding[] => [...(previous?.findings ?? []), ...live.values()];

  function clear(): void {
    previous = undefined;
    canHaveEnded = false;
    live.clear();
    countsByRule.clear();
    positions.clear();
  }

  function endRun(findings: readonly ScannedFinding[]): void {
    const final = findings.filter(isFinal);
    earlierError = final.find(isOwnError) ?? final[0] ?? earlierError;
    stop = undefined;
    overtaken = [];
    outlived = [];
  }

  function settleBoundary(line: number): void {
    if (previous === undefined) return;
    const { findings, boundary } = previous;
    const later = [...live.values()];
    const isOver = isNewRun(findings, later, boundary, isSingleRun ? 0 : line - boundary.line);
    if (isOver) endRun(findings);
    clear();
    (isOver ? later : [...findings, ...later]).forEach(keep);
  }

  function noteStart(boundary: RunBoundary): void {
    // Thousands of ranks can alternate between startup lines and errors.
    if (!canHaveEnded || live.size < (previous?.findings.length ?? 0) / maxCompared) return;
    settleBoundary(boundary.line);
    const findings = all();
    clear();
    previous = { findings, boundary };
    hasTrained = false;
    onBoundary();
  }

  /** Slurm reports the end of a job once, so everything up to the previous report is another run. */
  function noteJobEnd(finding: ScannedFinding): void {
    const isReport = ({ text }: ScannedFinding): boolean => text.includes("*** JOB ");
    const first = isReport(finding) ? [...live.values()].find(isReport) : undefined;
    if (first === undefined || first.text === finding.text) return;
    endRun(all().filter(({ line }) => line <= first.line));
    clear();
  }

  function addSuspect(key: string, suspect: Suspect | undefined): void {
    const kept = live.get(key);
    if (kept && suspect) live.set(key, { ...kept, suspect: mergeSuspects(kept.suspect, suspect) });
  }

  function keep(finding: ScannedFinding): void {
    const key = keyOf(finding);
    const count = countsByRule.get(finding.rule) ?? 0;
    // Only the last shell error can have ended the script.
    if (finding.rule === "shell_error" && finding.line > (live.get(key)?.line ?? 0)) live.delete(key);
    addSuspect(key, finding.suspect);
    if (live.has(key) || (live.size >= maxFindings && count >= reservedPerRule)) return;
    live.set(key, finding);
    countsByRule.set(finding.rule, count + 1);
  }

  function revive(exit: ScannedFinding): void {
    const candidates = overtaken.filter((finding) => exit.line - finding.line < maxOvertakenLines);
    overtaken = [];
    if (exit.numbers?.exitCode !== 1 || candidates.length === 0) return;
    const ranks = new Set(candidates.map(({ rank }) => rank));
    const explainsExit = (finding: ScannedFinding): boolean =>
      finding.severity === "fatal" &&
      (ruleOf(finding)?.role !== "consequence" || finding.rank === null || ranks.has(finding.rank));
    if (![...live.values()].some(explainsExit)) candidates.forEach(keep);
  }

  return {
    noteStart,
    hasTrained: () => hasTrained,
    hasFinished: () => countsByRule.has("finished"),
    add(finding) {
      if (endsJob(finding)) noteJobEnd(finding);
      const isCompared = !isSingleRun && finding.script !== undefined && live.size < maxCompared;
      if (isCompared && diesAgain([...live.values()], finding))
        noteStart({ line: finding.line, sign: "error" });
      if (finding.severity === "fatal" && isOwnError(finding)) lastError = finding;
      canHaveEnded ||= isFinal(finding);
      results = 0;
      output = 0;
      lastKey = keyOf(finding);
      if (finding.rule === "worker_exit" || finding.rule === "root_cause") revive(finding);
      keep(finding);
      positions.clear();
      hasResumed = false;
      lastLine = finding.line;
    },
    remove(finding) {
      const kept = live.get(keyOf(finding));
      if (kept?.line !== finding.line) return finding;
      live.delete(keyOf(finding));
      countsByRule.set(finding.rule, (countsByRule.get(finding.rule) ?? 1) - 1);
      return kept;
    },
    noteResume() {
      hasResumed = true;
    },
    noteResult() {
      results += 1;
      if (results !== stepsToRecover || live.size === 0 || !all().every(mayBeHandled)) return;
      overtaken = all();
      clear();
      onBoundary();
    },
    noteOutput(weight) {
      output += weight;
      if (output < outputToSurvive || output - weight >= outputToSurvive || all().some(isDeath)) return;
      // The output of other ranks does not prove that a rank is alive.
      overtaken = [...overtaken, ...all()].filter(
        ({ rank, severity }) => rank !== null || severity === "fatal",
      );
      outlived = [...outlived, ...all()].slice(-maxCompared);
      clear();
      onBoundary();
    },
    noteSuspect(suspect, line) {
      if (line - lastLine <= maxListLines) addSuspect(lastKey, suspect);
    },
    noteProgress({ counter, value }, line) {
      if (positions.size >= maxCounters) positions.clear();
      const values = (positions.get(counter) ?? new Set<string>()).add(value);
      positions.set(counter, values);
      if (values.size < stepsToRecover) return;
      hasTrained = true;
      outlived = [];
      const findings = all();
      if (findings.length === 0) return;
      if (previous?.findings.some((finding) => finding.severity === "fatal" || isLauncherReport(finding)))
        endRun(previous.findings);
      const fatal = findings.filter((finding) => finding.severity === "fatal");
      if (findings.some(isLauncherReport)) overtaken = [];
      else if (fatal.length > 0) overtaken = fatal;
      stop = hasResumed ? undefined : (stopInGracePeriod([...live.values()], line) ?? stop);
      clear();
      onBoundary();
    },
    noteRestart() {
      endRun(all());
      hasTrained = false;
      clear();
      onBoundary();
    },
    pendingSince: () => (live.size + outlived.length > 0 || previous !== undefined ? lastLine : null),
    end(lineCount, hasFinalized) {
      settleBoundary(lineCount);
      const found = [...lastingMessages(outlived, all()), ...all()]
        .sort((a, b) => a.line - b.line)
        .filter((finding, _, sorted) => !isSurvivedShellError(finding, sorted, lineCount));
      const findings =
        stop !== undefined && endsInGracePeriod(stop, found, lineCount)
          ? [stop, ...found]
          : withFailedThreads(found, hasFinalized || output + results > 2);
      const isCurrent = lastError !== undefined && lastError.line > (findings[0]?.line ?? lineCount);
      return { findings, earlierError, lastError: isCurrent ? lastError : undefined };
    },
  };
}
