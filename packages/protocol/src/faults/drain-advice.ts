// core: pure

import { drainAdviceOf } from "./action-text.ts";
import type { Fault } from "./fault.ts";
import { catalogEntry } from "./fault-catalog.ts";
import { adviceOf, type FaultAdvice, remedyOf } from "./remedy.ts";
import { isRestart } from "./remedy-step.ts";

/** True for a fault whose node should get no new jobs. */
export function asksForDrain(fault: Pick<Fault, "action" | "drainAdvice">): boolean {
  return drainAdviceOf(fault) === "drain";
}

/** True for a fault that blocks automatic undraining, such as a missing component. */
export function blocksUndrain(fault: Fault): boolean {
  if (fault.severity === "info") return false;
  return fault.severity === "critical" || drainAdviceOf(fault) !== undefined;
}

/** True for a fault that a reboot can hide, but not fix. */
export function needsInspection(fault: Pick<Fault, "kind" | "needsInspection">): boolean {
  return fault.needsInspection ?? catalogEntry(fault.kind)?.needsInspection ?? false;
}

export type AdvisedFault = FaultAdvice & Pick<Fault, "kind" | "needsInspection">;

/** True for a fault that a drain and a reboot may fix. */
export function isRepairable(fault: AdvisedFault): boolean {
  return (
    catalogEntry(fault.kind)?.rebootMayFix === true &&
    asksForDrain(fault) &&
    // A check can ask for more than a repair does, such as a power cycle.
    remedyOf(fault).some(isRestart) &&
    !needsInspection(fault)
  );
}

/** A GPU that needs a hardware fix gets that advice from all of its faults, because a reset would only hide them. */
export function withOneAdvicePerGpu<Own extends Fault>(faults: readonly Own[]): readonly Own[] {
  const broken = faults.filter(
    (fault) =>
      fault.severity === "critical" &&
      fault.subject.startsWith("gpu:") &&
      needsInspection(fault) &&
      !remedyOf(fault).some(isRestart),
  );
  if (broken.length === 0) return faults;
  return faults.map((fault) => {
    const cause = broken.find(({ subject }) => subject === fault.subject);
    if (cause === undefined || !(fault.kind === "gpu_error" || remedyOf(fault).some(isRestart))) return fault;
    return { ...fault, ...adviceOf(cause), remedy: remedyOf(cause) };
  });
}
