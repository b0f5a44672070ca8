// core: pure

import { isUncleanAbsence } from "@ringrift/node-state/internal";
import type { Alert, OpenFault } from "@ringrift/protocol";
import { clip, isSameFault, isShareable, type Repair, type Resolution } from "@ringrift/protocol/internal";
import type { AlertFacts } from "./alert-facts.ts";
import { hasRebooted } from "./reboots.ts";
import { type AlertNode, isOfWholeNode } from "./visibility.ts";

/** The repair that this alert started, or that follows or includes the reboot that cleared its fault. */
function repairOf(alert: Alert, node: AlertNode, facts: AlertFacts): Repair | undefined {
  const repair = facts.repairOf?.(node.id);
  if (repair === undefined || repair.alert === alert.id) return repair;
  if (isUncleanAbsence(alert.kind) || !hasRebooted(alert, node)) return undefined;
  // A manual repair replaces the record of the failed one that it follows.
  const isLater = (repair.steps[0]?.at ?? 0) >= alert.since;
  return isLater || facts.reboots?.wasOrdered(node, alert.boot ?? "") ? repair : undefined;
}

/** A cleared fault proves nothing until its repair has ended, and a failed repair needs attention. */
export function awaitsRepair(alert: Alert, node: AlertNode, facts: AlertFacts): boolean {
  if (alert.state === "resolved" || node.state === "retired" || isOfWholeNode(alert.kind)) return false;
  // It would keep its shared incident open.
  if (isShareable(alert.kind) && alert.explainedBy !== null) return false;
  const repair = repairOf(alert, node, facts);
  if (alert.state === "pending" && (repair?.alert !== alert.id || alert.goneSeconds !== null)) return false;
  return repair?.state === "running" || repair?.state === "failed";
}

/** A repair can clear a fault before its alert delay has passed. The alert then fires if the repair fails. */
export function withRepairFailure(alert: Alert, node: AlertNode, facts: AlertFacts): Alert {
  const hasFailed = alert.state === "pending" && facts.repairOf?.(node.id)?.state === "failed";
  return hasFailed && !alert.isHidden && awaitsRepair(alert, node, facts)
    ? { ...alert, state: "firing" }
    : alert;
}

/**
 * A failed repair is one alert: it is as severe as the faults that it was to fix, and includes its failed validation.
 *
 * @param isRepaired Whether the repair was to fix this alert's fault.
 */
export function withFailedRepair(
  faults: readonly OpenFault[],
  alerts: readonly Alert[],
  isRepaired: (alert: Alert) => boolean,
): readonly OpenFault[] {
  if (!faults.some(({ kind }) => kind === "repair_failed")) return faults;
  const open = alerts.filter(({ state }) => state !== "resolved");
  const isCritical = open.some(
    (alert) => alert.severity === "critical" && (alert.kind === "repair_failed" || isRepaired(alert)),
  );
  return faults.flatMap((fault): OpenFault | [] => {
    if (fault.kind === "repair_failed" && isCritical) return { ...fault, severity: "critical" };
    const isIncluded = fault.kind === "validation_failed" && !open.some((alert) => isSameFault(alert, fault));
    return isIncluded ? [] : fault;
  });
}

/** Null unless a repair has rebooted the node. Only a passed validation makes the alert `repaired`. */
export function repairResolution(alert: Alert, node: AlertNode, facts: AlertFacts): Resolution | null {
  const { steps = [], state, rebootAt, isRebootDeclined } = repairOf(alert, node, facts) ?? {};
  if (steps.some(({ step, state }) => step === "validate" && state === "done"))
    return {
      resolution: "repaired",
      resolutionReason: "The fault has cleared, and the node passed its validation.",
    };
  const failure = steps.find((step) => step.state === "failed");
  if (state === undefined || (failure === undefined && rebootAt === undefined && !hasRebooted(alert, node)))
    return null;
  const outcome =
    failure === undefined
      ? `${state === "canceled" ? "was canceled before" : "has not reached"} a passed validation.`
      : isRebootDeclined
        ? `stopped before the reboot: ${clip(failure.detail, 500)}`
        : `failed at the ${failure.step} step: ${clip(failure.detail, 500)}`;
  return {
    resolution: "removed",
    resolutionReason: `The fault is no longer reported, but the repair ${outcome}`,
  };
}
