// core: pure
import type { JobHang } from "@ringrift/protocol/internal";
import { stalledRankText } from "./progress-text.ts";

/** "rank 1 on gpu-07 is blocked in the data loader". */
export function hangText({ stalled, nodeId }: JobHang): string {
  if (stalled === null) return "no stalled rank identified";
  return stalledRankText({ ...stalled, node: stalled.state === "missing" ? "" : nodeId });
}
