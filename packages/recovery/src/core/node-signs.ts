// core: pure
import { isAvailable } from "@ringrift/cluster-monitor/internal";
import type { NodeHealth, OpenFault } from "@ringrift/protocol";
import { asksForDrain, blocksUndrain, isDrill } from "@ringrift/protocol/internal";
import type { RecoveryLimits } from "./recovery-limits.ts";

/** What the decisions need to know of a node. */
export type RecoveryNode = Pick<
  NodeHealth,
  "id" | "link" | "state" | "faults" | "pendingChecks" | "bootId" | "maintenance"
> &
  Partial<Pick<NodeHealth, "lastSeenSeconds" | "labels">> & {
    /** An operator has drained it with a silence. */
    readonly hasPlannedWork?: boolean;
    readonly checks?: readonly { readonly check: string }[];
  };

/** True where the node takes no work, or does not answer. */
export function isIll({ state, link }: RecoveryNode): boolean {
  return link !== "left" && state !== "unknown" && !isAvailable({ state });
}

/** True for a node on which a new job is at risk, so that operators need its scheduler state. */
export function endangersJobs({ state, faults }: Pick<RecoveryNode, "state" | "faults">): boolean {
  if (state !== "unknown" && !isAvailable({ state })) return true;
  return faults.some((fault) => fault.severity !== "info" && !isDrill(fault) && asksForDrain(fault));
}

/** True for a node whose parts are all there, and whose checks have passed. */
export function isWell(node: RecoveryNode): boolean {
  return (
    node.link === "alive" &&
    isAvailable(node) &&
    node.pendingChecks.length === 0 &&
    !node.faults.some((fault) => blocksUndrain(fault) || isInspectionHold(fault))
  );
}

export function isInspectionHold({ kind }: OpenFault): boolean {
  return kind === "inspection_required";
}

/** True for a fault that only an operator's undrain clears on a drained node. */
export function endsWithUndrain(fault: OpenFault): boolean {
  return isInspectionHold(fault) || fault.kind === "node_failing_jobs";
}

/**
 * True where two signs say it, such as the kernel and nvidia-smi, which is asked at once because of
 * the kernel's line. What only one check sees must last.
 */
export function isProven(fault: OpenFault, { faultSeconds }: RecoveryLimits): boolean {
  const { signs = 1, ageSeconds, alertAfterSeconds = 0 } = fault;
  return signs > 1 || ageSeconds >= Math.max(faultSeconds, alertAfterSeconds);
}

/** An agent repeats its saved faults until their checks have run, although a reboot may have cleared them. */
export function mayHaveCleared(
  { backSeconds }: OpenFault,
  { pendingChecks, checks = [] }: RecoveryNode,
): boolean {
  return (
    backSeconds !== undefined || pendingChecks.some((name) => !checks.some(({ check }) => check === name))
  );
}
