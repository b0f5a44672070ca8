// core: pure
import type { JobHang } from "@ringrift/protocol/internal";
import { heldUpText } from "./progress-text.ts";

/** "rank 1 on gpu-07 is blocked in the data loader". */
export function hangText({ stalled, nodeId }: JobHang): string {
  if (stalled === null) return "no stalled rank identified";
  return heldUpText({ ...stalled, node: stalled.state === "missing" ? "" : nodeId });
}
