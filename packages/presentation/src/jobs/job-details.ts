// core: pure
import type { JobProgress, JobRow } from "@ringrift/protocol";
import { durationText } from "@ringrift/protocol/internal";

/** "2 restarts", or "crash loop, 5 restarts". Empty for a first attempt. */
export function restartText({
  restarts,
  isCrashLooping,
}: Pick<JobRow, "restarts" | "isCrashLooping">): string {
  if (!restarts) return "";
  return `${isCrashLooping ? "crash loop, " : ""}${restarts} ${restarts === 1 ? "restart" : "restarts"}`;
}

/** "8 of 64 ranks exited", while the others are still running. Empty if none has exited. */
export function partialExitText({ exitedRanks, progress }: Pick<JobRow, "exitedRanks" | "progress">): string {
  if (exitedRanks === undefined) return "";
  const total = Math.max(progress?.world ?? 0, exitedRanks + (progress?.ranks ?? 0));
  return `${exitedRanks} of ${total} ranks exited`;
}

/** "from log, 12 s ago". Empty unless the value is known and comes from the job's log. */
export function logSourceText(progress: JobProgress | null, value: "step" | "loss", now: number): string {
  if (progress?.log === undefined || progress[value] === null) return "";
  const at = value === "step" ? progress.stepAt : progress.log.lossAt;
  return at === null ? "from log" : `from log, ${durationText(Math.max(1, Math.round(now - at)))} ago`;
}

/** "38% slower for 12 min: rank 12 on gpu-07 is waiting for data", with the duration only if `now` is given. Empty if not slow. */
export function slowdownText(progress: JobProgress | null, now?: number): string {
  const speed = progress?.speed;
  if (speed?.slowSince == null) return "";
  const percent = Math.min(99, Math.round(100 * (1 - speed.stepsPerMinute / speed.usualStepsPerMinute)));
  const lasting = now === undefined ? "" : ` for ${durationText(Math.max(0, now - speed.slowSince))}`;
  return `${percent}% slower${lasting}: ${speed.cause?.text ?? "no cause identified"}`;
}
