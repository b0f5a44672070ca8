// core: pure
import type { Drain, RecoveryMemory } from "@ringrift/protocol";
import type { PastRecovery } from "@ringrift/protocol/internal";
import type { DecisionFacts } from "./decision.ts";
import { isProven, mayHaveCleared } from "./node-signs.ts";
import type { RecoveryLimits } from "./recovery-limits.ts";

type SharedDrainFacts = Pick<DecisionFacts, "nodes" | "shared" | "mayAct" | "mayRepair">;

/**
 * The first nodes of a shared incident can be drained before it is recognized. Such a drain starts no repair and does
 * not count against its node. The scheduler keeps its mark, so both resume if the node has a fault of its own.
 */
export function exemptSharedDrains(
  { drains, past, repairs = [] }: Pick<RecoveryMemory, "drains" | "past" | "repairs">,
  facts: SharedDrainFacts,
  limits: RecoveryLimits,
): Pick<RecoveryMemory, "drains" | "past"> {
  const entries = new Map(past.map((entry) => [entry.node, entry]));
  const exempted = drains.map((drain) => {
    const entry = entries.get(drain.node);
    if (entry?.alert !== drain.alert || drain.manualRepair !== undefined) return drain;
    // After a reboot, the repair must finish with its validation.
    if (repairs.some(({ alert, rebootAt }) => alert === drain.alert && rebootAt !== undefined)) return drain;
    const isMember = entry.sharedDrainAt !== undefined || facts.shared.isMember(drain.node, drain.alert);
    const isExempt = isMember && !hasOwnCause(drain, facts, limits);
    entries.set(drain.node, isExempt ? uncounted(entry) : counted(entry));
    const { repairBoot: _, ...plain } = drain;
    return isExempt ? plain : drain;
  });
  return { drains: exempted, past: [...entries.values()] };
}

/** Why a repair ends although its drain remains; undefined for any other drain. */
export function sharedRepairEnd(alert: string, drain: Drain | undefined): string | undefined {
  return drain?.alert === alert && drain.repairBoot === undefined
    ? "The fault is part of a shared incident. The node is undrained when it recovers."
    : undefined;
}

function hasOwnCause(drain: Drain, facts: SharedDrainFacts, limits: RecoveryLimits): boolean {
  const node = facts.nodes.find(({ id }) => id === drain.node);
  if (node === undefined) return false;
  const allows = drain.repairBoot === undefined ? facts.mayAct : facts.mayRepair;
  return node.faults.some(
    (fault) =>
      fault.severity !== "info" &&
      isProven(fault, limits) &&
      !mayHaveCleared(fault, node) &&
      allows?.(fault, node.id) &&
      facts.shared.isOwn(node.id, fault),
  );
}

function uncounted(entry: PastRecovery): PastRecovery {
  const { drainedAt, sharedDrainAt = drainedAt.at(-1) ?? 0 } = entry;
  return { ...entry, drainedAt: drainedAt.filter((at) => at !== sharedDrainAt), sharedDrainAt };
}

function counted({ sharedDrainAt, ...entry }: PastRecovery): PastRecovery {
  return sharedDrainAt === undefined
    ? entry
    : { ...entry, drainedAt: [...new Set([...entry.drainedAt, sharedDrainAt])] };
}
