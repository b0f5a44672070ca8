// core: pure
import type { AlertRow, NodeHealth, RecoveryMemory } from "@ringrift/protocol";
import { isRepairable, maxRepairable, needsInspection } from "@ringrift/protocol/internal";

export interface RepairableFacts {
  readonly recovery: RecoveryMemory;
  readonly alerts: readonly Pick<AlertRow, "node" | "kind" | "state" | "explainedBy" | "needsInspection">[];
  readonly nodeOf: (id: string) => NodeHealth | null;
  /** Whether the node has a reboot method, and hosts no server. */
  readonly canReboot: (node: NodeHealth, scheduler: string) => boolean;
  /** After this many automatic drains, a repair is refused. */
  readonly maxDrains: number;
}

/** The nodes on which `ringrift repair` would start, and could fix a fault without hiding another. */
export function repairableNodes({
  recovery,
  alerts,
  nodeOf,
  canReboot,
  maxDrains,
}: RepairableFacts): string[] {
  const { schedulable = [], drains, repairs = [], past } = recovery;
  const open = alerts.filter(({ state }) => state !== "resolved");
  const excluded = new Set(
    [
      // The members of a shared incident are explained by it.
      ...open.filter(
        (alert) =>
          alert.explainedBy !== null || needsInspection(alert) || alert.kind === "inspection_required",
      ),
      ...repairs.filter(({ state }) => state === "running" || state === "failed"),
      ...past.filter(({ drainedAt }) => drainedAt.length >= maxDrains),
    ].map(({ node }) => node),
  );
  const found = new Set<string>();
  for (const { node: id, scheduler } of [
    ...schedulable,
    ...drains.filter(({ state }) => state === undefined),
  ]) {
    if (found.size === maxRepairable) break;
    const node = excluded.has(id) ? null : nodeOf(id);
    if (node?.link !== "alive" || node.bootId == null) continue;
    if (node.faults.some(isRepairable) && !node.faults.some(needsInspection) && canReboot(node, scheduler))
      found.add(id);
  }
  return [...found];
}
