// core: pure
import type { Fault } from "./fault.ts";
import { type FaultKind, faultCatalog } from "./fault-catalog.ts";

/**
 * Alert rules, released agents and stored faults have no `drainAdvice`. For them the action carries it, by
 * the convention that released servers apply: a sentence that starts with "Drain", or `ringrift accept`.
 */
export function drainAdviceOf({
  action,
  drainAdvice,
}: Pick<Fault, "action" | "drainAdvice">): Fault["drainAdvice"] {
  if (drainAdvice !== undefined) return drainAdvice;
  if (/^Drain\b|\. Drain\b/.test(action)) return "drain";
  return /\bringrift accept\b/.test(action) ? "keep_drained" : undefined;
}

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
  return fault.needsInspection ?? faultCatalog[fault.kind as FaultKind]?.needsInspection ?? false;
}

export type AdvisedFault = Pick<Fault, "kind" | "action" | "drainAdvice" | "needsInspection">;

/** True for a fault that a drain and a reboot may fix. */
export function isRepairable(fault: AdvisedFault): boolean {
  return (
    faultCatalog[fault.kind as FaultKind]?.rebootMayFix === true &&
    asksForDrain(fault) &&
    !needsInspection(fault)
  );
}
