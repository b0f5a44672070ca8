// core: pure
import type { RecoveryMemory } from "@ringrift/protocol";
import { maxFailureRecords } from "@ringrift/protocol/internal";

/** The limits of `recoveryMemorySchema`. */
const limits = { past: 2000, drainedAt: 20, repairs: 1200, failureRecords: maxFailureRecords } as const;

/** Adds the saved history, on which drain and reboot limits depend, to what a leader has recorded without it. */
export function mergedRecovery(saved: RecoveryMemory, current: RecoveryMemory): RecoveryMemory {
  const past = new Map(saved.past.map((entry) => [entry.node, entry]));
  for (const entry of current.past) {
    const drainedAt = new Set([...(past.get(entry.node)?.drainedAt ?? []), ...entry.drainedAt]);
    past.set(entry.node, { ...entry, drainedAt: [...drainedAt].slice(-limits.drainedAt) });
  }
  const { repairs = [] } = current;
  const earlier = (saved.repairs ?? []).filter(({ node }) => !repairs.some((repair) => repair.node === node));
  const records = [...(saved.failureRecords ?? []), ...(current.failureRecords ?? [])];
  // Without the saved fault, its drain would end automatically.
  const failureRecords = Array.from(Map.groupBy(records, ({ node }) => node).values(), (both) =>
    Object.assign({}, ...both),
  ).slice(0, limits.failureRecords);
  return {
    // The scheduler is the authority on current drains.
    ...(current.isKnown ? current : saved),
    ...(failureRecords.length > 0 && { failureRecords }),
    past: [...past.values()].slice(-limits.past),
    repairs: [...earlier, ...repairs].slice(-limits.repairs),
  };
}
