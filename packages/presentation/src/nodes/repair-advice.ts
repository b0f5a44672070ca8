// core: pure

import type { Fault, RecoveryMemory } from "@ringrift/protocol";
import { asksForDrain } from "@ringrift/protocol";
import type { Repair } from "@ringrift/protocol/internal";
import {
  type AdvisedFault,
  isRepairable,
  needsInspection,
  repairStepLabels,
  shellWord,
} from "@ringrift/protocol/internal";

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

/** Recommends `ringrift repair`. Never for several nodes, whose fault may have a common cause. */
export function repairSuggestion(
  fault: AdvisedFault,
  [node, ...others]: readonly string[],
  remedies: RecoveryMemory["remedies"],
): { readonly text: string; readonly command: string } | null {
  if (node === undefined || others.length > 0 || !remedies?.repairable.includes(node) || !isRepairable(fault))
    return null;
  return {
    text: "A repair drains the node, waits for its jobs, saves a support bundle, then reboots and validates it:",
    command: `ringrift repair ${shellWord(node)}`,
  };
}

export const evidenceAdvice =
  "Before any reboot, run `sudo ringrift bundle` on the node to save the evidence.";
