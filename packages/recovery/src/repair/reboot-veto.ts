// core: pure
import type { RecoveryMemory } from "@ringrift/protocol";
import { type Repair, shellWord } from "@ringrift/protocol/internal";
import type { DecisionFacts } from "../core/decision.ts";
import type { RecoveryNode } from "../core/node-signs.ts";
import type { RecoveryLimits } from "../core/recovery-limits.ts";

export const serverVeto = "A health-server runs on this host. Reboot it manually.";

export interface Veto {
  /** Earlier repairs did not last. */
  readonly hasRelapsed?: true;
  readonly reason: string;
}

/**
 * Why a repair does not reboot its node. The drain announces what the reboot step later applies.
 *
 * @param newDrains 1 for a repair whose drain is still to come.
 */
export function rebootVeto(
  repair: Pick<Repair, "kind" | "manual" | "rebootAt" | "steps">,
  node: RecoveryNode,
  facts: DecisionFacts,
  newDrains: number = 0,
): Veto | null {
  const { memory, limits } = facts;
  const { kind, manual, rebootAt } = repair;
  const repeated = manual?.keepsDrain ? null : repeatVeto(node.id, memory, limits, newDrains);
  if (repeated !== null) return { hasRelapsed: true, reason: repeated };
  if (rebootAt !== undefined && isBeforeReboot(repair))
    return {
      hasRelapsed: true,
      reason:
        "The fault returned soon after its repair, so the node is not rebooted again. Have its hardware inspected.",
    };
  if (facts.repair?.hostsServer(node)) return { reason: serverVeto };
  if (manual || (kind !== null && facts.mayRepair?.({ kind }, node.id))) return null;
  const reason =
    kind === null
      ? "The alert that caused the drain is no longer known. Reboot the node manually."
      : `The leader's rules file does not enable repairs for ${kind} on this node.`;
  return { reason };
}

export function isBeforeReboot({ steps }: Pick<Repair, "steps">): boolean {
  return steps.every(({ step, state }) => step !== "reboot" || state === "waiting");
}

/** Why a node that keeps failing is neither rebooted nor undrained automatically. */
export function repeatVeto(
  node: string,
  { past }: RecoveryMemory,
  { lastReturn, memorySeconds }: RecoveryLimits,
  newDrains: number = 0,
): string | null {
  const times = (past.find((each) => each.node === node)?.drainedAt.length ?? 0) + newDrains;
  if (times < lastReturn) return null;
  return `This is drain ${times} in ${Math.round(memorySeconds / 86_400)} days, so the node is not rebooted. Have its hardware inspected. It returns to service only with: ringrift undrain ${shellWord(node)}`;
}
