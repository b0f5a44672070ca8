import type { Scheduler } from "@ringrift/protocol";
import type { SchedulableNode } from "@ringrift/protocol/internal";
import { matchNodes } from "@ringrift/scheduler";
import { recentNames } from "./scheduler-names.ts";
import { namesOf } from "./schedulers.ts";
import type { WorkScheduler } from "./work-scheduler.ts";

type FaultyNode = Omit<SchedulableNode, "scheduler">;

/** Limits the queries while nodes fail one after another. */
const minIntervalSeconds = 2;

/**
 * Tracks the faulty nodes on which a scheduler can still start jobs. Absence from the list of drains does not prove
 * that: the scheduler may not manage the node, or may have stopped using it for another reason.
 */
export class SchedulableNodes {
  readonly #agentIds: () => readonly string[];
  /** Null for a node that no scheduler reported as in service. */
  #queried: ReadonlyMap<string, Scheduler | null> = new Map();
  #queriedAt = Number.NEGATIVE_INFINITY;

  constructor(agentIds: () => readonly string[]) {
    this.#agentIds = agentIds;
  }

  /** Makes the next `among` query the schedulers again. */
  expire(): void {
    this.#queried = new Map();
    this.#queriedAt = Number.NEGATIVE_INFINITY;
  }

  async among(
    nodes: readonly FaultyNode[],
    schedulers: readonly WorkScheduler[],
    nowSeconds: number,
  ): Promise<SchedulableNode[]> {
    const ids = nodes.map(({ node }) => node);
    if (ids.some((id) => !this.#queried.has(id)) && nowSeconds - this.#queriedAt >= minIntervalSeconds) {
      this.#queriedAt = nowSeconds;
      this.#queried = await query(ids, this.#agentIds(), schedulers);
    }
    return nodes.flatMap((node) => {
      const scheduler = this.#queried.get(node.node);
      return scheduler == null ? [] : [{ ...node, scheduler }];
    });
  }
}

async function query(
  ids: readonly string[],
  agentIds: readonly string[],
  schedulers: readonly WorkScheduler[],
): Promise<ReadonlyMap<string, Scheduler | null>> {
  const found = new Map<string, Scheduler | null>(ids.map((id) => [id, null]));
  for (const each of schedulers) {
    const listed = await recentNames(each);
    const names =
      listed.length > 0
        ? [...matchNodes(listed, agentIds)].flatMap(([name, id]) => (found.has(id) ? name : []))
        : ids.flatMap(namesOf);
    // A failed query supports no claim. The query for drains logs outages.
    const inService = (await each.inService?.(names).catch(() => [])) ?? [];
    const matches = matchNodes([...listed, ...inService], agentIds);
    for (const id of inService.flatMap((name) => matches.get(name) ?? []))
      if (found.has(id)) found.set(id, each.scheduler);
  }
  return found;
}
