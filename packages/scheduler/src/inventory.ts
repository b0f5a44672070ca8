import type { Drain, Scheduler } from "@ringrift/protocol";
import type {
  DrainedGpu,
  FinishedJob,
  ManualRepair,
  SchedulerReading,
  TopologyLabels,
} from "@ringrift/protocol/internal";
import { type DrainOrder, type ScheduledNode, type SchedulerAdapter, uncached } from "./adapter.ts";
import { isSameDrain, nodeChanged } from "./drain-mark.ts";
import { labelValue } from "./label-value.ts";
import { withManualRepair } from "./manual-repair.ts";
import { matchNodes } from "./node-matches.ts";
import { notConfigured } from "./slurm/access.ts";
import { failedWith } from "./slurm/commands.ts";

/** Polling must not list a large cluster's names every few seconds. */
const namesMaxAgeSeconds = 60;
/** A reference that is older than this is read again before a change. */
const freshSeconds = 1;

/** A node as its scheduler reported it in a fresh read. Only `SchedulerInventory.read` creates a valid one. */
export interface NodeRef extends ScheduledNode {
  readonly id: string;
  readonly in: SchedulerReader;
}

/** A scheduler without the methods that change nodes. */
export type SchedulerReader = Omit<SchedulerAdapter, "drain" | "undrain" | "reboot">;

export interface InventoryOptions {
  /** In order of precedence, for a node that several of them manage. */
  readonly adapters: () => readonly SchedulerAdapter[];
  /** All agents, including retired ones, which keep their scheduler names. */
  readonly agentIds: () => readonly string[];
  /** Every read attaches this request to the node's drain. */
  readonly manualRepairOf?: (id: string) => ManualRepair | undefined;
  /** A monotonic clock. */
  readonly nowSeconds?: () => number;
}

type ListedNodes = NonNullable<SchedulerReading["nodes"]> & { readonly drainedGpus: readonly DrainedGpu[] };

interface DrainQuery {
  /** The previous result. A drain stays with its node when another node makes its name ambiguous. */
  readonly before?: readonly Drain[];
  /** For frequent polling: only these nodes must be up to date. */
  readonly recheck?: readonly string[] | undefined;
}

interface Read {
  readonly adapter: SchedulerAdapter;
  readonly at: number;
  /** The node's latest change before the read began. */
  readonly after: Promise<unknown> | undefined;
}

/**
 * The schedulers' nodes by node ID. Every lookup and change goes through it, so no caller guesses a name, and the
 * changes of an operator and of the automation on one server cannot overwrite each other.
 */
export class SchedulerInventory {
  readonly agentIds: () => readonly string[];
  readonly #adapters: InventoryOptions["adapters"];
  readonly #withRepair: (drain: Drain, id: string) => Drain;
  readonly #nowSeconds: () => number;
  readonly #names = new WeakMap<
    SchedulerReader,
    { readonly names: readonly string[]; readonly at: number }
  >();
  readonly #reads = new WeakMap<NodeRef, Read>();
  /** By node ID: resolves when this server's latest change has ended. */
  readonly #changes = new Map<string, Promise<unknown>>();

  constructor({ adapters, agentIds, manualRepairOf, nowSeconds = uncached.nowSeconds }: InventoryOptions) {
    this.agentIds = agentIds;
    this.#adapters = adapters;
    this.#withRepair = (drain, id) => withManualRepair(drain, manualRepairOf?.(id));
    this.#nowSeconds = nowSeconds;
  }

  /** Including those in which this server cannot drain nodes. */
  get allSchedulers(): readonly SchedulerReader[] {
    return this.#adapters();
  }

  /** The schedulers in which this server drains nodes. */
  get schedulers(): readonly SchedulerReader[] {
    return this.#adapters().filter(({ isReadOnly }) => !isReadOnly);
  }

  /** Reads a node from the first scheduler that has it. One that fails hides no node of another. @throws SchedulerError */
  async read(id: string, among: readonly SchedulerReader[] = this.schedulers): Promise<NodeRef | null> {
    const errors: unknown[] = [];
    const after = this.#changes.get(id);
    if (after !== undefined) await after;
    for (const adapter of this.#adapters().filter((each) => among.includes(each))) {
      const node = await this.#readFrom(adapter, id).catch((error: unknown) => void errors.push(error));
      if (node == null) continue;
      if (this.#changes.get(id) !== after) return await this.read(id, among);
      const drain = node.drain && this.#withRepair(node.drain, id);
      const ref = {
        ...node,
        drain,
        ...(node.down && { down: this.#withRepair(node.down, id) }),
        id,
        in: adapter,
      };
      this.#reads.set(ref, { adapter, at: this.#nowSeconds(), after });
      return ref;
    }
    // Slurm can be installed and unused, so its error must not hide the outage of another scheduler.
    if (errors.length > 0) throw errors.find((error) => !failedWith(error, notConfigured)) ?? errors[0];
    return null;
  }

  /** @throws SchedulerError, with `NODE_CHANGED` if the node is no longer as it was read */
  drain(node: NodeRef, order: DrainOrder): Promise<void> {
    return this.#change(node, (adapter) => adapter.drain(node, order));
  }

  /** @throws SchedulerError, as `drain` does */
  undrain(node: NodeRef, finishedRebootAt?: number): Promise<void> {
    return this.#change(node, (adapter) => adapter.undrain(node, finishedRebootAt));
  }

  /** @throws unless the node is drained and empty, and its scheduler can reboot it */
  reboot(node: NodeRef): Promise<void> {
    return this.#change(node, async (adapter, { drain }) => {
      if (drain?.jobs !== 0) throw nodeChanged(node.name, adapter.scheduler);
      if (adapter.reboot === undefined) throw new Error("No reboot method is available.");
      await adapter.reboot(node);
    });
  }

  /** The drained nodes of a scheduler. The result can come from a cache. @throws SchedulerError */
  async drains(from: SchedulerReader, { before = [], recheck }: DrainQuery = {}): Promise<readonly Drain[]> {
    const drains =
      recheck === undefined || from.recheckDrains === undefined
        ? await from.drains()
        : await from.recheckDrains([...(await this.#match(from, recheck)).keys()]);
    const ids = new Set(this.agentIds());
    const drained = drains.map(({ node }) => node);
    if (drained.every((name) => ids.has(name)))
      return drains.map((drain) => this.#withRepair(drain, drain.node));
    const matches = matchNodes([...drained, ...(await this.#namesIn(from))], ids);
    const matched = new Set(matches.values());
    const kept = matchNodes(
      drained.filter((name) => !matches.has(name)),
      before.flatMap(({ node, scheduler }) =>
        scheduler === from.scheduler && ids.has(node) && !matched.has(node) ? node : [],
      ),
    );
    return drains.flatMap((drain) => {
      const node = matches.get(drain.node) ?? kept.get(drain.node);
      return node === undefined ? [] : [this.#withRepair({ ...drain, node }, node)];
    });
  }

  /** A scheduler's nodes by node ID. `unlisted`: the agents that it does not have. @throws SchedulerError */
  async serviceStates(from: SchedulerReader): Promise<ListedNodes> {
    const { inService = [], outOfService = [], drainedGpus = [] } = (await from.serviceStates?.()) ?? {};
    const ids = matchNodes([...inService, ...outOfService.map(({ node }) => node)], this.agentIds());
    const listed = new Set(ids.values());
    const byId = <Entry extends { readonly node: string }>(entries: readonly Entry[]): Entry[] =>
      entries.flatMap((entry) => {
        const node = ids.get(entry.node);
        return node === undefined ? [] : { ...entry, node };
      });
    return {
      outOfService: byId(outOfService),
      unlisted: this.agentIds().filter((id) => !listed.has(id)),
      drainedGpus: byId(drainedGpus),
    };
  }

  /** Those of the nodes on which a scheduler is known to be able to start jobs. */
  async inService(
    ids: readonly string[],
    among: readonly SchedulerReader[],
  ): Promise<ReadonlyMap<string, Scheduler>> {
    const found = new Map<string, Scheduler>();
    for (const from of among) {
      const listed = await this.#namesIn(from);
      const names = listed.length > 0 ? [...(await this.#match(from, ids)).keys()] : ids.flatMap(likelyNames);
      // A failed query supports no claim. The query for drains reports outages.
      const accepting = (await from.inService?.(names).catch(() => [])) ?? [];
      const matches = matchNodes([...listed, ...accepting], this.agentIds());
      for (const id of accepting.flatMap((name) => matches.get(name) ?? [])) found.set(id, from.scheduler);
    }
    return found;
  }

  /** A scheduler's topology labels, by node ID. Null if this server has no access. @throws SchedulerError */
  async topology(from: SchedulerReader): Promise<ReadonlyMap<string, TopologyLabels> | null> {
    const found = await from.topology?.();
    if (found == null) return null;
    let matches = matchNodes(found.keys(), this.agentIds());
    // A node outside the topology can be the better match.
    if ([...matches].some(([name, id]) => name !== id))
      matches = matchNodes([...found.keys(), ...(await this.#namesIn(from))], this.agentIds());
    const valid = (labels: TopologyLabels = {}): TopologyLabels =>
      Object.fromEntries(Object.entries(labels).map(([name, value]) => [name, labelValue(String(value))]));
    return new Map(Array.from(matches, ([name, id]) => [id, valid(found.get(name))]));
  }

  /** A scheduler's recent jobs, with node IDs. A node without an agent keeps its name. @throws SchedulerError */
  async finishedJobs(from: SchedulerReader): Promise<readonly FinishedJob[]> {
    const ids = matchNodes(await this.#namesIn(from), this.agentIds());
    // Slurm can be installed and unused, or manage other hosts.
    const jobs = ids.size === 0 ? [] : ((await from.finishedJobs?.()) ?? []);
    return jobs.map((job) => ({ ...job, nodes: job.nodes.map((name) => ids.get(name) ?? name) }));
  }

  /** A scheduler's node names, from a cache. Empty if they are unknown. */
  names(from: SchedulerReader): Promise<readonly string[]> {
    return this.#namesIn(from);
  }

  /** The ID of the agent on a scheduler's node. */
  async idOf(from: SchedulerReader, name: string): Promise<string | undefined> {
    return matchNodes([name, ...(await this.#namesIn(from))], this.agentIds()).get(name);
  }

  /** The scheduler's names by node ID, for nodes that it has listed as `listed`. */
  async namesAmong(
    from: SchedulerReader,
    listed: readonly string[],
    ids: readonly string[],
  ): Promise<ReadonlyMap<string, string>> {
    const known = new Set(listed);
    if (ids.every((id) => known.has(id))) return new Map(ids.map((id) => [id, id]));
    const matches = matchNodes([...listed, ...(await this.#namesIn(from))], this.agentIds());
    return new Map(Array.from(matches, ([name, id]) => [id, name]));
  }

  async #change(
    node: NodeRef,
    apply: (adapter: SchedulerAdapter, now: ScheduledNode) => Promise<void>,
  ): Promise<void> {
    const read = this.#reads.get(node);
    if (read === undefined) throw new Error(`Node ${node.id} was not read from this inventory.`);
    const isFresh = this.#nowSeconds() - read.at < freshSeconds;
    const now = isFresh ? node : await this.#readFrom(read.adapter, node.id);
    const isLatest = this.#changes.get(node.id) === read.after;
    if (!isLatest || now?.name !== node.name || !isSameDrain(now.drain, node.drain))
      throw nodeChanged(node.name, node.in.scheduler);
    const known = new Set(this.agentIds());
    for (const id of this.#changes.keys()) if (!known.has(id)) this.#changes.delete(id);
    const change = apply(read.adapter, now);
    this.#changes.set(node.id, Promise.allSettled([change]));
    await change;
  }

  async #readFrom(from: SchedulerReader, id: string): Promise<ScheduledNode | null> {
    let candidate = await from.look(id);
    if (candidate?.name === id) return candidate;
    const listed = await this.#namesIn(from, 0);
    if (listed.length === 0) for (const name of likelyNames(id).slice(1)) candidate ??= await from.look(name);
    const matches = matchNodes(candidate === null ? listed : [...listed, candidate.name], [
      id,
      ...this.agentIds(),
    ]);
    const [name] = [...matches].find(([, match]) => match === id) ?? [];
    // Read last, because the caller acts on this state.
    return name === undefined ? null : await from.look(name);
  }

  /** The given IDs by scheduler name. */
  async #match(from: SchedulerReader, ids: readonly string[]): Promise<ReadonlyMap<string, string>> {
    const wanted = new Set(ids);
    return new Map(
      [...matchNodes(await this.#namesIn(from), this.agentIds())].filter(([, id]) => wanted.has(id)),
    );
  }

  /** If the scheduler cannot list its nodes, this is the last list, so that known conflicts still count. */
  async #namesIn(
    from: SchedulerReader,
    maxAgeSeconds: number = namesMaxAgeSeconds,
  ): Promise<readonly string[]> {
    const last = this.#names.get(from);
    if (last !== undefined && this.#nowSeconds() - last.at < maxAgeSeconds) return last.names;
    const names = (await from.nodeNames?.().catch(() => null)) ?? last?.names ?? [];
    this.#names.set(from, { names, at: this.#nowSeconds() });
    return names;
  }
}

/** The names to try in a scheduler that cannot list its nodes. Only `matchNodes` decides which one is the node. */
function likelyNames(id: string): readonly string[] {
  return [...new Set([id, id.replace(/\..*/, "")])];
}
