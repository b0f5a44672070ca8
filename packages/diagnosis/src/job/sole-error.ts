// core: pure
import type { JobHang, JobOutcome } from "@ringrift/protocol/internal";
import { type Evidence, isCrash, toEvidence } from "../core/judge/evidence.ts";

/** PyTorch's longest default. */
const defaultTimeoutMs = 1_800_000;
/** After a timeout, a rank can take minutes to write its dump and abort. */
const abortSeconds = 900;

/** Whether a collective timeout ended the attempt, and that collective can have begun with the hang. */
export function endedByTimeout(parts: readonly JobOutcome[], { since }: JobHang): boolean {
  const timeouts = parts
    .flatMap(({ logs }) => logs.flat())
    .flatMap(({ numbers }) => numbers?.timeoutMs ?? []);
  const timeoutSeconds = (timeouts.length === 0 ? defaultTimeoutMs : Math.max(...timeouts)) / 1000;
  return (
    parts.some(({ firstExitAt }) => firstExitAt <= since + timeoutSeconds + abortSeconds) &&
    isSoleError("collective_timeout", parts)
  );
}

/**
 * Whether the output shows this error, and no rank that failed by itself or was stopped. It is stricter than a verdict,
 * which lets a victim's error supersede an exception.
 */
export function isSoleError(ruleId: string, parts: readonly JobOutcome[]): boolean {
  const logs = toEvidence(parts.flatMap((part) => part.logs)).map((log) =>
    log.filter(({ finding }) => finding.severity !== "warning"),
  );
  const isError = ({ rule }: Evidence): boolean => rule.id === ruleId;
  const isOtherFailure = (item: Evidence, index: number, log: readonly Evidence[]): boolean => {
    const { role, id, verdict } = item.rule;
    const before = log.slice(0, index);
    if (verdict === "scheduler" || role === "cause") return true;
    // A launcher reports the first exit first, and then kills the other ranks.
    if (isCrash(item)) return id === "root_cause" || !before.some(({ rule }) => rule.role === "exit");
    return (role === "symptom" || id === "terminated") && !isError(item) && !before.some(isError);
  };
  return logs.flat().some(isError) && !logs.some((log) => log.some(isOtherFailure));
}
