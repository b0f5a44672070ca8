// core: pure
import { isNvlinkXid } from "@ringrift/protocol/internal";
import type { Cause, JobEvidence } from "./cause.ts";
import { faultRole, faultWindowSeconds } from "./fault-role.ts";
import { isSoleError } from "./sole-error.ts";

/** An NVLink error on which the driver and the output agree. A dying peer causes both, so no rank may have died first. */
export function nvlinkFailure({ parts, faults }: JobEvidence): Cause | null {
  const firstExit = Math.min(...parts.map(({ firstExitAt }) => firstExitAt));
  const found = faults.filter(
    ({ fault }) =>
      isNvlinkXid(fault) && fault.at >= firstExit - faultWindowSeconds && fault.at <= firstExit + 1,
  );
  const hasOtherCause =
    faults.some(({ fault }) => faultRole(fault) === "application") ||
    parts.some(({ nodeLoss, scheduler }) => nodeLoss !== undefined || scheduler?.state === "cancelled");
  if (found[0] === undefined || hasOtherCause || !isSoleError("nvlink_error", parts)) return null;
  const { fault, part } = found[0];
  const faultyNodes = [...new Set(found.map((each) => each.part.nodeId))];
  return {
    verdict: "node",
    summary: fault.summary,
    kind: "nvlink_error",
    // Both ends of a link report its errors.
    rank: null,
    node: faultyNodes.length === 1 ? part.nodeId : null,
    faultyNodes,
    action: null,
    fault,
  };
}
