// core: pure
import type { JobRow } from "../api/jobs.ts";
import type { JobHang } from "../messages/job-hang.ts";
import { heldUpText } from "./progress-text.ts";

/** "rank 1 on gpu-07 is blocked in the data loader". */
export function hangText({ stalled, nodeId }: JobHang): string {
  if (stalled === null) return "no stalled rank identified";
  return heldUpText({ ...stalled, node: stalled.state === "missing" ? "" : nodeId });
}

/** "2 restarts", or "crash loop, 5 restarts". Empty for a first attempt. */
export function restartText({
  restarts,
  isCrashLooping,
}: Pick<JobRow, "restarts" | "isCrashLooping">): string {
  if (!restarts) return "";
  return `${isCrashLooping ? "crash loop, " : ""}${restarts} ${restarts === 1 ? "restart" : "restarts"}`;
}
