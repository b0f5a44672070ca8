import { schedulerNames } from "@ringrift/presentation/internal";
import type { Scheduler, Shape } from "@ringrift/protocol";
import { type Departures, errorText, schedulers } from "@ringrift/protocol/internal";
import { matchNodes } from "@ringrift/scheduler";
import type { Presence, SchedulerReader } from "@ringrift/scheduler/internal";
import { z } from "zod";

const listIntervalSeconds = 60;
/** After an agent joins, and between queries about the same disconnected node. */
const minIntervalSeconds = 5;
/** A host that keeps running this long after its removal from the scheduler was repurposed, not terminated. */
const repurposedSeconds = 900;

export const savedScheduledNodesSchema = z.object({
  version: z.literal(1),
  nodes: z.array(
    z.object({
      id: z.string(),
      scheduler: z.enum(schedulers),
      name: z.string(),
      lookalike: z.string().optional(),
    }),
  ),
});
export interface SavedScheduledNodes extends Shape<typeof savedScheduledNodesSchema> {}

interface ListedNode {
  /** The node's name in the scheduler. */
  readonly name: string;
  /** An agent on another host that would match this name if the node were forgotten. */
  lookalike?: string | undefined;
  missingSince: number | null;
  queriedAt: number | null;
  /** The start of the last query that found it present. */
  presentAt?: number;
}

interface DisconnectedNode {
  readonly id: string;
  readonly lastSeenSeconds: number | null;
  /** It disconnected uncleanly while it may have been running GPU jobs. */
  readonly hasCrashed?: boolean;
}

interface ScheduledNodesOptions {
  readonly scheduler: SchedulerReader;
  readonly saved: SavedScheduledNodes["nodes"];
  readonly nowSeconds: () => number;
  /** Called when the result of `toSave` changes. */
  readonly onChange: () => void;
  readonly onFailure?: (kind: "list" | "query") => void;
  readonly warn: (text: string) => void;
}

const leavingReasons: Readonly<Record<Scheduler, string>> = {
  kubernetes: "Kubernetes is scaling down or deleting the node.",
  slurm: "Slurm is powering down the node.",
};
const deletedReasons: Readonly<Record<Scheduler, string>> = {
  kubernetes: "The node was deleted from Kubernetes.",
  // Before version 23.02, Slurm hides cloud nodes that are powered down.
  slurm: "Slurm powered down or deleted the node.",
};

/**
 * Tracks the agents that one scheduler manages, and finds those that it has removed. Only a node that the scheduler once
 * listed can be deleted from it. Every server keeps this record, because any of them may lead when a node leaves.
 */
export class ScheduledNodes {
  readonly #options: ScheduledNodesOptions;
  readonly #listed = new Map<string, ListedNode>();
  /** The agents at the time of the last listing. */
  #classified: ReadonlySet<string> = new Set();
  #listedAt = Number.NEGATIVE_INFINITY;
  #queryAfter = Number.NEGATIVE_INFINITY;
  readonly #failing = new Set<"list" | "query">();

  constructor(options: ScheduledNodesOptions) {
    this.#options = options;
    this.restore(options.saved);
  }

  restore(saved: SavedScheduledNodes["nodes"]): void {
    for (const { id, scheduler, name, lookalike } of saved)
      if (scheduler === this.#options.scheduler.scheduler && !this.#listed.has(id))
        this.#listed.set(id, { name, lookalike, missingSince: null, queriedAt: null });
  }

  toSave(): SavedScheduledNodes["nodes"] {
    const { scheduler } = this.#options.scheduler;
    return [...this.#listed].map(([id, { name, lookalike }]) => ({
      id,
      scheduler,
      name,
      ...(lookalike && { lookalike }),
    }));
  }

  /** A scheduler that has never listed a node may be installed but unused. */
  get isInUse(): boolean {
    return this.#listed.size > 0;
  }

  /** The nodes that keep their scheduler names after they are forgotten. */
  reservedIds(): readonly string[] {
    return [...this.#listed].flatMap(([id, { lookalike }]) => (lookalike === undefined ? [] : id));
  }

  /** Whether the scheduler may still report that a node which disconnected at this time has left as planned. */
  mayHaveLeft(id: string, disconnectedAt: number): boolean {
    const node = this.#listed.get(id);
    return node !== undefined && this.#failing.size === 0 && (node.presentAt ?? 0) < disconnectedAt;
  }

  /** Lists the scheduler's nodes when that is due. Never rejects. */
  async refresh(agents: readonly string[], disconnected: readonly DisconnectedNode[]): Promise<void> {
    const { scheduler, nowSeconds, onChange } = this.#options;
    const now = nowSeconds();
    const known = new Set(agents);
    const gone = [...this.#listed.keys()].filter(
      (id) => !known.has(id) && !known.has(this.#listed.get(id)?.lookalike ?? ""),
    );
    for (const id of gone) this.#listed.delete(id);
    if (gone.length > 0) {
      this.#classified = new Set(agents.filter((id) => this.#classified.has(id)));
      onChange();
    }
    const hasNew = !this.#failing.has("list") && agents.some((id) => !this.#classified.has(id));
    if (agents.length === 0 || now - this.#listedAt < (hasNew ? minIntervalSeconds : listIntervalSeconds))
      return;
    this.#listedAt = now;
    this.#classified = known;
    const names = await this.#attempt("list", () => scheduler.nodeNames?.());
    if (names === undefined) return;
    const matches = matchNodes(names, [...agents, ...this.reservedIds()]);
    const nameById = new Map([...matches].map(([name, id]) => [id, name]));
    const away = new Set(disconnected.map(({ id }) => id));
    const hasChanged = this.#applyListing(nameById, away, now);
    if (this.#markLookalikes(new Set(agents.filter((id) => !away.has(id)))) || hasChanged) onChange();
  }

  /** Two agents that are connected at once are on different hosts, unlike an agent that was renamed. */
  #markLookalikes(connected: ReadonlySet<string>): boolean {
    const unmarked = [...this.#listed].filter(
      ([id, node]) => connected.has(id) && !connected.has(node.lookalike ?? ""),
    );
    const outsiders = [...connected].filter((id) => !this.#listed.has(id));
    const matches = matchNodes(
      unmarked.map(([, { name }]) => name),
      outsiders,
    );
    for (const [, node] of unmarked) node.lookalike = matches.get(node.name) ?? node.lookalike;
    return matches.size > 0;
  }

  /** Queries the scheduler about those of the nodes that are due. Empty if the query fails. */
  async departures(disconnected: readonly DisconnectedNode[]): Promise<Departures> {
    const { scheduler, nowSeconds } = this.#options;
    const now = nowSeconds();
    const due = now < this.#queryAfter ? [] : this.#due(disconnected, now);
    const departures = new Map<string, string>();
    if (due.length === 0) return departures;
    const found = await this.#attempt("query", () => scheduler.presence?.(due.map(([, { name }]) => name)));
    if (found === undefined) this.#queryAfter = nowSeconds() + minIntervalSeconds;
    // Karpenter can keep a tainted node for hours while its jobs finish. Slurm powers down only nodes without jobs.
    const crashed = new Set(
      disconnected.flatMap(({ id, hasCrashed }) =>
        hasCrashed && scheduler.scheduler === "kubernetes" ? id : [],
      ),
    );
    for (const [id, node] of due) {
      const reported: Presence | undefined = found?.get(node.name);
      const presence = reported === "leaving" && crashed.has(id) ? "present" : reported;
      if (presence !== undefined) node.queriedAt = now;
      if (presence === "present") node.presentAt = now;
      if (presence === "leaving") departures.set(id, leavingReasons[scheduler.scheduler]);
      if (presence === "deleted") departures.set(id, deletedReasons[scheduler.scheduler]);
    }
    return departures;
  }

  /** Newly disconnected nodes come first. Repeated queries fall on common boundaries, so that they share a request. */
  #due(disconnected: readonly DisconnectedNode[], now: number): (readonly [string, ListedNode])[] {
    const due = disconnected.flatMap(({ id, lastSeenSeconds }) => {
      const node = this.#listed.get(id);
      if (node === undefined) return [];
      const silentSeconds = lastSeenSeconds ?? Number.POSITIVE_INFINITY;
      if (node.queriedAt !== null && now - node.queriedAt > silentSeconds) node.queriedAt = null;
      const interval = silentSeconds < 120 ? minIntervalSeconds : listIntervalSeconds;
      const isDue =
        node.queriedAt === null || Math.floor(now / interval) > Math.floor(node.queriedAt / interval);
      return isDue ? [[id, node] as const] : [];
    });
    return due.sort(([, a], [, b]) => (a.queriedAt ?? 0) - (b.queriedAt ?? 0));
  }

  /** @returns whether the saved state changed */
  #applyListing(names: ReadonlyMap<string, string>, away: ReadonlySet<string>, now: number): boolean {
    const added = [...names].filter(([id, name]) => this.#listed.get(id)?.name !== name);
    for (const [id, name] of added) this.#listed.set(id, { name, missingSince: null, queriedAt: null });
    const { size } = this.#listed;
    for (const [id, node] of this.#listed) {
      node.missingSince = names.has(id) ? null : (node.missingSince ?? now);
      const isKept = away.has(id) || !this.#classified.has(id);
      if (now - (node.missingSince ?? now) >= repurposedSeconds && !isKept) this.#listed.delete(id);
    }
    return added.length > 0 || this.#listed.size < size;
  }

  async #attempt<T>(kind: "list" | "query", request: () => Promise<T> | undefined): Promise<T | undefined> {
    const { scheduler, warn } = this.#options;
    try {
      const result = await request();
      this.#failing.delete(kind);
      return result;
    } catch (error) {
      if (this.#failing.size === 0 && this.isInUse)
        warn(
          `Cannot detect planned departures in ${schedulerNames[scheduler.scheduler]}. ${errorText(error)}`,
        );
      if (this.isInUse) this.#options.onFailure?.(kind);
      this.#failing.add(kind);
      return undefined;
    }
  }
}
