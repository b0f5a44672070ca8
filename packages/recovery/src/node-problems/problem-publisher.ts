import type { OpenFault } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import { matchNodes } from "@ringrift/scheduler";
import type { NodeApi, NodeRequests } from "@ringrift/scheduler/internal";
import type { LeaderOptions } from "../leader-recovery.ts";
import { alertEvents, type EventAlert, expiredAlerts } from "./alert-events.ts";
import { conditionWrites, type NodeCondition } from "./condition-writes.ts";
import { extendOutage, type Outage, outageFaults } from "./outage.ts";
import type { MonitoredNode } from "./verdict.ts";

interface PublisherOptions
  extends Pick<LeaderOptions, "limits" | "nowSeconds" | "wallSeconds" | "mayDrain" | "log" | "onFailure"> {
  readonly api: NodeApi;
  /** Includes retired agents. */
  readonly agentIds: () => readonly string[];
  readonly cluster: {
    /** Every agent that is not retired. */
    fleet(): readonly MonitoredNode[];
    alerts(): readonly EventAlert[] | null;
    isSettled(): boolean;
  };
  /** Checked before each request. */
  readonly isLeader: () => boolean;
}

type Task = "read nodes" | "update node conditions" | "create Events";

const requestsPerTick: Readonly<Record<Task, number>> = {
  "read nodes": 10,
  "update node conditions": 20,
  "create Events": 10,
};
/** With a slow API server, a batch ends before its decisions are outdated or its timeout expires. */
const batchSeconds = 2;
/** The first resync comes early, because a write of the previous leader may have been in flight. */
const resyncSeconds = { first: 60, later: 300 } as const;
const logEverySeconds = 600;

/**
 * Publishes node conditions and Events during one term of leadership. It compares Kubernetes with the
 * current faults on each tick, so it has no queue and needs nothing from the previous leader.
 */
export class ProblemPublisher {
  readonly #options: PublisherOptions;
  /** Every Kubernetes Node, by name. */
  #published = new Map<string, NodeCondition>();
  #listAt: number | null = null;
  /** IDs of the nodes that were searched for in or since the last list. */
  #searched = new Set<string>();
  /** IDs of the current alerts that need no further Event. */
  #announced: Set<string> | null = null;
  readonly #outages = new Map<Task, Outage>();
  /** When the request for each waiting object last failed; 0 if it never did. */
  readonly #failedAt = new Map<Task, Map<string, number>>();
  #loggedAt = Number.NEGATIVE_INFINITY;

  constructor(options: PublisherOptions) {
    this.#options = options;
  }

  /** Never rejects. Ticks must not overlap. */
  async tick(): Promise<void> {
    await this.#attempt("read nodes", () => this.#readNodes());
    await this.#attempt("update node conditions", () => this.#writeConditions());
    await this.#attempt("create Events", () => this.#createEvents());
  }

  faults(): readonly OpenFault[] {
    return outageFaults(this.#outages.values(), this.#options.nowSeconds());
  }

  async #attempt(task: Task, work: () => Promise<void>): Promise<void> {
    const { isLeader, nowSeconds, log } = this.#options;
    const outage = this.#outages.get(task);
    if (!isLeader() || (outage !== undefined && nowSeconds() < outage.retryAt)) return;
    try {
      await work();
      this.#outages.delete(task);
    } catch (error) {
      this.#options.onFailure?.();
      this.#outages.set(task, extendOutage(outage, error, nowSeconds()));
      if (nowSeconds() - this.#loggedAt < logEverySeconds) return;
      this.#loggedAt = nowSeconds();
      log("warn", `Failed to ${task} in Kubernetes: ${errorText(error)}`);
    }
  }

  async #readNodes(): Promise<void> {
    const { api, cluster, agentIds, nowSeconds } = this.#options;
    const ids = cluster.fleet().map(({ id }) => id);
    if (this.#listAt === null || nowSeconds() >= this.#listAt) {
      this.#published = new Map((await api.list()).map((node) => [node.name, node]));
      this.#searched = new Set(ids);
      this.#listAt = nowSeconds() + resyncSeconds[this.#listAt === null ? "first" : "later"];
    }
    if (ids.every((id) => this.#searched.has(id) || this.#published.has(id))) return;
    const matches = matchNodes(await api.names(), agentIds());
    const unread = [...matches].flatMap(([name, id]) => (this.#published.has(name) ? [] : { name, id }));
    this.#searched = new Set(ids);
    for (const { id } of unread) this.#searched.delete(id);
    await this.#send("read nodes", unread, async (requests, { name, id }) => {
      const node = await requests.read(name);
      if (node !== null) this.#published.set(name, node);
      this.#searched.add(id);
    });
  }

  async #writeConditions(): Promise<void> {
    const { cluster, wallSeconds, limits, mayDrain } = this.#options;
    const published = this.#published;
    const nodes = new Map(cluster.fleet().map((node) => [node.id, node]));
    const matches = matchNodes(published.keys(), this.#options.agentIds());
    const writes = conditionWrites(published.values(), {
      now: Math.floor(wallSeconds()),
      nodeOf: (name) => nodes.get(matches.get(name) ?? ""),
      isSettled: cluster.isSettled(),
      limits,
      mayDrain,
    });
    await this.#send("update node conditions", writes, async (requests, node) => {
      const { name } = node;
      published.set(name, { name, condition: published.get(name)?.condition ?? null, isUncertain: true });
      if (await requests.write(node)) published.set(name, node);
      else published.delete(name);
    });
  }

  async #createEvents(): Promise<void> {
    const { cluster, wallSeconds } = this.#options;
    const alerts = cluster.alerts();
    if (alerts === null) return;
    const before = this.#announced ?? new Set(expiredAlerts(alerts, wallSeconds()));
    const announced = new Set(alerts.map(({ id }) => id).filter((id) => before.has(id)));
    this.#announced = announced;
    const fresh = alerts.filter(({ id }) => !announced.has(id));
    if (fresh.length === 0) return;
    const matches = matchNodes(this.#published.keys(), this.#options.agentIds());
    await this.#send("create Events", alertEvents(fresh, matches), async (requests, event) => {
      await requests.create(event, wallSeconds());
      announced.add(event.alertId);
    });
  }

  /** Sends one batch. Items that failed go last, so that one rejected object cannot block the others. */
  async #send<Item extends { readonly name: string }>(
    task: Task,
    items: readonly Item[],
    send: (requests: NodeRequests, item: Item) => Promise<void>,
  ): Promise<void> {
    const { api, isLeader, nowSeconds } = this.#options;
    const before = this.#failedAt.get(task);
    const failedAt = new Map(items.map(({ name }) => [name, before?.get(name) ?? 0]));
    this.#failedAt.set(task, failedAt);
    if (items.length === 0) return;
    const ordered = items.toSorted((a, b) => (failedAt.get(a.name) ?? 0) - (failedAt.get(b.name) ?? 0));
    const deadline = nowSeconds() + batchSeconds;
    await api.batch(async (requests) => {
      for (const item of ordered.slice(0, requestsPerTick[task])) {
        if (!isLeader() || nowSeconds() >= deadline) return;
        failedAt.set(item.name, nowSeconds());
        await send(requests, item);
        failedAt.delete(item.name);
      }
    });
  }
}
