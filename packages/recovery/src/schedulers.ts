import type { Drain } from "@ringrift/protocol";
import { type ScheduledNode, SchedulerInventory, type WorkScheduler } from "@ringrift/scheduler/internal";

export interface FoundNode extends ScheduledNode {
  readonly in: WorkScheduler;
}

/**
 * Reads a node from the first scheduler that has it. One that fails hides no node of another.
 *
 * @param nodes All node IDs. A scheduler name that belongs to another of them, or fits several, is not this node.
 * @throws SchedulerError
 */
export async function findNode(
  schedulers: readonly WorkScheduler[],
  node: string,
  nodes: readonly string[] = [],
): Promise<FoundNode | null> {
  const found = await inventoryOf(schedulers, nodes).read(node);
  if (found === null) return null;
  const { id: _, ...rest } = found;
  return { ...rest, in: found.in as WorkScheduler };
}

/** The drains of these nodes, by node ID. @throws SchedulerError */
export async function listDrains(
  schedulers: readonly WorkScheduler[],
  nodes: Iterable<string>,
): Promise<readonly Drain[]> {
  const inventory = inventoryOf(schedulers, [...nodes]);
  return (await Promise.all(schedulers.map((scheduler) => inventory.drains(scheduler)))).flat();
}

function inventoryOf(schedulers: readonly WorkScheduler[], nodes: readonly string[]): SchedulerInventory {
  return new SchedulerInventory({ adapters: () => schedulers, agentIds: () => nodes });
}
