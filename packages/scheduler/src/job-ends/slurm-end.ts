// core: pure
import type { SchedulerEnd } from "@ringrift/protocol/internal";
import { type JobEnd, jobEnd, type UnknownEnd } from "./job-end.ts";

const states: ReadonlyMap<string, SchedulerEnd["state"]> = new Map([
  ["BOOT_FAIL", "node_fail"],
  ["CANCELLED", "cancelled"],
  ["COMPLETED", "completed"],
  ["DEADLINE", "timeout"],
  ["FAILED", "failed"],
  ["NODE_FAIL", "node_fail"],
  ["OUT_OF_MEMORY", "out_of_memory"],
  ["PREEMPTED", "preempted"],
  ["TIMEOUT", "timeout"],
]);

/** The exit code comes last, because it can be empty. */
export const endColumns = "State:32,StartTime:24,EndTime:24,exit_code:16";
const clockSkewSeconds = 30;

/** @param rankStartedAt The Unix time at which one of the exited ranks had started, if that is known. */
export function parseSlurmEnd(
  [state, startTime, endTime = "", exitCode = "0"]: readonly string[],
  rankStartedAt: number | null = null,
): JobEnd | UnknownEnd {
  if (state === undefined) return "none";
  // After a quick restart on other nodes, the state is that of a later attempt.
  if (rankStartedAt !== null && Number(startTime) > rankStartedAt + clockSkewSeconds) return "requeued";
  if (/^(?:PENDING|CONFIGURING|REQUEUE|EXPEDITING)/.test(state)) return "requeued";
  if (/^(?:COMPLETING|STAGE_OUT)$/.test(state)) return "ending";
  if (/^(?:RUNNING|SUSPENDED|STOPPED|SIGNALING|RESIZING)$/.test(state)) return "running";
  const exit = describeExit(exitCode);
  const known = state === "COMPLETED" && exit !== "" ? "other" : (states.get(state) ?? "other");
  // Slurm marks an OOM kill as signal 125.
  const detail = state === "OUT_OF_MEMORY" ? "" : exit;
  return jobEnd(
    { state: known, ...(/^\d{9,}$/.test(endTime) && { at: Number(endTime) }) },
    `Slurm: ${state.toLowerCase().replaceAll("_", " ")}${detail}`,
  );
}

/** Slurm's NO_VAL. */
const unset = 0xfffffffe;

/** Current versions print `CODE:SIGNAL`, and 22.05 the raw wait status. */
function describeExit(text: string): string {
  const [first = 0, second] = text.split(":").map(Number);
  if (first === unset) return "";
  const [code, signal] = second === undefined ? [(first >> 8) & 0xff, first & 0x7f] : [first, second];
  if (signal > 0) return `, signal ${signal}`;
  return code > 0 ? `, exit code ${code}` : "";
}
