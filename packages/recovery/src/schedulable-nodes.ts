import type { Scheduler } from "@ringrift/protocol";
import type { SchedulableNode } from "@ringrift/protocol/internal";
import type { SchedulerInventory, SchedulerReader } from "@ringrift/scheduler/internal";

type FaultyNode = Omit<SchedulableNode, "scheduler">;

/** Limits the queries while nodes fail one after another. */
const minIntervalSeconds = 2;

/**
 * Tracks the faulty nodes on which a scheduler can still start jobs. Absence from the list of drains does not prove
 * that: the scheduler may not manage the node, or may have stopped using it for another reason.
 */
export class SchedulableNodes {
  readonly #inventory: SchedulerInventory;
  /** Null for a node that no scheduler reported as in service. */
  #queried: ReadonlyMap<string, Scheduler | null> = new Map();
  #queriedAt = Number.NEGATIVE_INFINITY;

  constructor(inventory: SchedulerInventory) {
    this.#inventory = inventory;
  }

  /** Makes the next `among` query the schedulers again. */
  expire(): void {
    this.#queried = new Map();
    this.#queriedAt = Number.NEGATIVE_INFINITY;
  }

  async among(
    nodes: readonly FaultyNode[],
    schedulers: readonly SchedulerReader[],
    nowSeconds: number,
  ): Promise<SchedulableNode[]> {
    const ids = nodes.map(({ node }) => node);
    if (ids.some((id) => !this.#queried.has(id)) && nowSeconds - this.#queriedAt >= minIntervalSeconds) {
      this.#queriedAt = nowSeconds;
      const found = await this.#inventory.inService(ids, schedulers);
      this.#queried = new Map(ids.map((id) => [id, found.get(id) ?? null]));
    }
    return nodes.flatMap((node) => {
      const scheduler = this.#queried.get(node.node);
      return scheduler == null ? [] : [{ ...node, scheduler }];
    });
  }
}
