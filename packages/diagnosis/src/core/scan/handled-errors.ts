import { ruleOf } from "../rules/catalog.ts";
import { isFinal } from "./run-boundary.ts";
import type { ScannedFinding } from "./scanned-finding.ts";

/** Bash quotes the faulty line after a syntax error. */
const maxTrailingLines = 2;
/** Many scripts work although these fail. */
const setupCommand =
  /\b(?:module|ml|conda|mamba|(?:de)?activate|source|nvidia-smi|nvcc)\b[^/]*: |bashrc|profile|conda\.sh/;

/** Whether the job itself can have printed this message for an error that it caught. */
export function mayBeHandled(finding: ScannedFinding): boolean {
  const verdict = ruleOf(finding)?.verdict;
  const isJobError = verdict === "job" || verdict === "storage" || finding.rule === "corrupt_file";
  return isJobError && !isFinal(finding);
}

/** A shell continues after most errors, so one counts only if the script ended with it. */
export function isSurvivedShellError(
  finding: ScannedFinding,
  all: readonly ScannedFinding[],
  lineCount: number,
): boolean {
  if (finding.rule !== "shell_error") return false;
  const others = all.filter(({ rule, severity }) => rule !== "shell_error" && severity !== "warning");
  const [next] = others;
  if (next === undefined)
    return lineCount - finding.line > maxTrailingLines || setupCommand.test(finding.text);
  const exitCode = others.find(({ numbers }) => numbers?.exitCode)?.numbers?.exitCode ?? 0;
  if (ruleOf(next)?.role !== "exit") return true;
  if (exitCode === 126 || exitCode === 127) return false;
  const distance = next.line - finding.line;
  return !(exitCode === 1 || exitCode === 2) || distance < 0 || distance > maxTrailingLines;
}
