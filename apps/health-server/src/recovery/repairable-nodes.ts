// core: pure
import type { AlertRow, Drain, NodeHealth, RecoveryMemory } from "@ringrift/protocol";
import { isRepairable, maxRepairable, needsInspection } from "@ringrift/protocol/internal";

export interface RepairableFacts {
  readonly recovery: RecoveryMemory;
  readonly alerts: readonly Pick<
    AlertRow,
    "node" | "kind" | "state" | "explainedBy" | "needsInspection" | "id" | "since"
  >[];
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
  const byNode = Map.groupBy(open, ({ node }) => node);
  const excluded = new Set(
    [
      // The members of a shared incident are explained by it.
      ...open.filter(
        (alert) =>
          alert.explainedBy !== null || needsInspection(alert) || alert.kind === "inspection_required",
      ),
      ...repairs.filter(({ state }) => state === "running" || state === "failed"),
      ...drains.filter((drain) => isOperatorHold(drain, byNode.get(drain.node) ?? [], recovery)),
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

/** A manual drain that predates the node's faults, or that stopped automation. Its owner may not want a reboot. */
function isOperatorHold(
  { node, alert, since }: Drain,
  alerts: RepairableFacts["alerts"],
  { repairs = [], past }: RecoveryMemory,
): boolean {
  if (alert !== null || alerts.length === 0) return false;
  const began = Math.min(...alerts.map((each) => each.since));
  const automatic = past.find((each) => each.node === node)?.alert;
  const repair = repairs.find((each) => each.node === node);
  return (
    (since !== null && since < began) ||
    alerts.some(({ id }) => id === automatic) ||
    (repair?.state === "canceled" && (repair.steps.at(-1)?.at ?? 0) >= began)
  );
}
