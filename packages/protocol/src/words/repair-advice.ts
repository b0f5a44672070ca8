// core: pure
import { asksForDrain, needsInspection } from "../faults/drain-advice.ts";
import type { Fault } from "../faults/fault.ts";
import type { Repair } from "../messages/repair.ts";
import { repairStepLabels } from "./maintenance-text.ts";

/** What to show instead of a fault's advice to drain and reboot, while a repair does both. Otherwise null. */
export function repairAdvice(fault: Fault, repair: Repair | undefined): string | null {
  const current = repair?.steps.at(-1);
  if (repair?.state !== "running" || repair.isPaused || current === undefined) return null;
  // Until the node is drained, an operator should still drain it.
  if (current.step === "drain" && current.state !== "done") return null;
  if (needsInspection(fault)) return null;
  if (fault.kind !== repair.kind && !asksForDrain(fault)) return null;
  return `${repair.manual ? "Manual" : "Automatic"} repair is in progress. Current step: ${repairStepLabels[current.step].toLowerCase()}. No manual drain or reboot is needed.`;
}
