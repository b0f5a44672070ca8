import type { NotificationSource } from "@ringrift/overview/internal";
import type { Scheduler } from "@ringrift/protocol";
import type { SchedulerInventory } from "@ringrift/scheduler/internal";
import type { LeaderTerm, LeaderWork } from "../leader/leadership.ts";

/** Finds out which nodes of the coming closing notifications are in service. A node without a drain need not be. */
export class ClosingStates {
  readonly #source: Pick<NotificationSource, "notifications">;
  readonly #inventory: Pick<SchedulerInventory, "inService" | "allSchedulers">;
  #inService: ReadonlyMap<string, Scheduler> = new Map();

  constructor(
    source: Pick<NotificationSource, "notifications">,
    inventory: Pick<SchedulerInventory, "inService" | "allSchedulers">,
  ) {
    this.#source = source;
    this.#inventory = inventory;
  }

  inServiceIn(node: string): Scheduler | undefined {
    return this.#inService.get(node);
  }

  start(term: LeaderTerm): LeaderWork {
    term.onEnd(() => (this.#inService = new Map()));
    return { tick: () => this.#query() };
  }

  async #query(): Promise<void> {
    const nodes = this.#source
      .notifications()
      .flatMap(({ members = [] }) => (members.every(({ state }) => state === "resolved") ? members : []))
      .flatMap(({ node }) => node ?? []);
    const among = nodes.length === 0 ? [] : this.#inventory.allSchedulers;
    this.#inService = await this.#inventory.inService([...new Set(nodes)], among);
  }
}
