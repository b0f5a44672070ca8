// core: pure
import type { RecoveryMemory } from "@ringrift/protocol";

/** The limits of `recoveryMemorySchema`. */
const limits = { past: 2000, drainedAt: 20, repairs: 1200 } as const;

/** Adds the saved history, on which drain and reboot limits depend, to what a leader has recorded without it. */
export function mergedRecovery(saved: RecoveryMemory, current: RecoveryMemory): RecoveryMemory {
  const past = new Map(saved.past.map((entry) => [entry.node, entry]));
  for (const entry of current.past) {
    const drainedAt = new Set([...(past.get(entry.node)?.drainedAt ?? []), ...entry.drainedAt]);
    past.set(entry.node, { ...entry, drainedAt: [...drainedAt].slice(-limits.drainedAt) });
  }
  const { repairs = [] } = current;
  const earlier = (saved.repairs ?? []).filter(({ node }) => !repairs.some((repair) => repair.node === node));
  return {
    // The scheduler is the authority on current drains.
    ...(current.isKnown ? current : saved),
    past: [...past.values()].slice(-limits.past),
    repairs: [...earlier, ...repairs].slice(-limits.repairs),
  };
}
