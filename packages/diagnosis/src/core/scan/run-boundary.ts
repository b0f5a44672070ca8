import { ruleOf } from "../rules/catalog.ts";
import type { ScannedFinding } from "./scanned-finding.ts";

/** A line at which another run may begin. `error`: only a second fatal error suggests it. */
export interface RunBoundary {
  readonly line: number;
  readonly sign: "startup" | "resume" | "error";
}

/** A job that is being stopped prints fewer lines than this. */
const minRunLines = 20;

const hasRole =
  (...roles: readonly string[]) =>
  (finding: ScannedFinding): boolean =>
    roles.includes(ruleOf(finding)?.role ?? "");
const isExit = hasRole("exit");

/** Whether the scheduler ended the whole job, rather than one process. */
export function endsJob(finding: ScannedFinding): boolean {
  return ruleOf(finding)?.verdict === "scheduler" || finding.rule === "node_failure";
}

export function isOwnError(finding: ScannedFinding): boolean {
  return hasRole("cause", "symptom")(finding) && finding.severity !== "warning" && !endsJob(finding);
}

/** Whether a run can have ended with this message. */
export function isFinal(finding: ScannedFinding): boolean {
  if (finding.severity !== undefined) return finding.severity === "fatal";
  const isLaunchError = ["command_line", "slurm_request", "memory_limit", "native_crash"].includes(
    finding.rule,
  );
  return isLaunchError || finding.location !== undefined || isExit(finding) || endsJob(finding);
}

/** Whether an uncaught exception comes after the process has already died. */
export function diesAgain(before: readonly ScannedFinding[], next: ScannedFinding): boolean {
  if (!isOwnError(next) && next.exception !== "KeyboardInterrupt") return false;
  if (before.some(({ rule }) => rule === "command_line")) return !mayWrap(next);
  const deaths = before.filter(({ severity, rank }) => severity === "fatal" && rank === next.rank);
  const stop = before.find(endsJob);
  if (stop !== undefined) return deaths.some(({ line }) => line < stop.line);
  return deaths.some(
    ({ script, text }) =>
      script !== undefined && text !== next.text && (script === next.script || !mayWrap(next)),
  );
}

/** A wrapper script raises such an exception when the program that it started has failed. */
function mayWrap({ rule, exception = "" }: ScannedFinding): boolean {
  const isVague = rule === "exception" || rule === "unclassified_error";
  return isVague && ["RuntimeError", "Exception", "AssertionError", ""].includes(exception);
}

/** Whether the same process ends on both sides of the boundary. */
function endsTwice(before: readonly ScannedFinding[], after: readonly ScannedFinding[]): boolean {
  const endOf = ({ rule, rank, script, text }: ScannedFinding): string[] => {
    if (rank !== null && rule === "root_cause") return [`exit ${rank}`];
    if (rank !== null && (script !== undefined || rule === "collective_timeout")) return [`rank ${rank}`];
    return /\btasks? \d+/.exec(rule === "worker_exit" ? text : "")?.slice(0, 1) ?? [];
  };
  const ended = new Set(before.flatMap(endOf));
  return after.flatMap(endOf).some((end) => ended.has(end));
}

/** Whether the next command of a batch script misses the file that the failed one should have written. */
function missesOutput(
  before: readonly ScannedFinding[],
  { rule, exception, script }: ScannedFinding,
): boolean {
  const error = before.find(isOwnError);
  const earlier = error?.script ?? /([\w.-]+\.py): error: /.exec(error?.text ?? "")?.[1];
  const isOtherScript = script !== undefined && earlier !== undefined && !script.endsWith(earlier);
  return (
    isOtherScript && (rule === "corrupt_file" || exception === "FileNotFoundError" || exception === "OSError")
  );
}

/**
 * Whether the findings after a boundary belong to another run. A startup line alone does not prove it:
 * slow ranks still print theirs after another rank has died.
 *
 * @param lineCount The number of lines after the boundary.
 */
export function isNewRun(
  before: readonly ScannedFinding[],
  after: readonly ScannedFinding[],
  { sign }: RunBoundary,
  lineCount: number,
): boolean {
  const hasGoneOn = lineCount >= minRunLines || after.some(hasRole("success"));
  if (before.some(endsJob))
    return (
      sign === "resume" ||
      hasGoneOn ||
      after.some((finding) => !isExit(finding) && finding.rule !== "terminated")
    );
  const error = after.find(isOwnError);
  if (error !== undefined && missesOutput(before, error)) return false;
  const hasExited = before.some(isExit);
  if (endsTwice(before, after) && (sign !== "error" || hasExited)) return true;
  const isDistributed = (finding: ScannedFinding): boolean =>
    finding.rank !== null || (hasRole("exit", "consequence")(finding) && finding.rule !== "terminated");
  // Other ranks can fail in any way after a hardware error.
  if (sign === "error")
    return ![...before, ...after].some(
      (finding) => isDistributed(finding) || ruleOf(finding)?.verdict === "node",
    );
  if (!hasExited && before.some(({ rank }) => rank !== null))
    return error === undefined
      ? after.some(hasRole("success"))
      : before.some(({ rank }) => rank === error.rank);
  if (error !== undefined) return hasExited || !after.some(isDistributed);
  return !after.some(isDistributed) && (hasGoneOn || after.length > 0);
}
