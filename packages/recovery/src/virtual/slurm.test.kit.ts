import type { Drain } from "@ringrift/protocol";
import type { DrainOrder, Presence, ScheduledNode, WorkScheduler } from "@ringrift/scheduler/internal";
import { markedReason, readReason } from "@ringrift/scheduler/internal";

/** What a program asked of the job scheduler. */
export interface SlurmCall {
  readonly act: "list" | "look" | "drain" | "undrain";
  readonly node: string | null;
  readonly at: number;
}

/** A node's state according to the scheduler. */
interface HostState {
  /** Null if the scheduler cannot count the jobs. */
  readonly hasJob: boolean | null;
  readonly isUp: boolean;
}

/** A job scheduler in virtual time. Like Slurm, it overwrites the reason of a node that is drained again. */
export class VirtualSlurm implements WorkScheduler {
  readonly scheduler = "slurm";
  readonly calls: SlurmCall[] = [];
  /** Job IDs by node. */
  readonly jobs: Map<string, readonly string[]> = new Map();
  readonly #drains = new Map<string, Drain>();
  readonly #nodes: Set<string>;
  readonly #now: () => number;
  readonly #hostOf: ((node: string) => HostState) | undefined;

  /** @param hostOf Without it, every node is up and runs the jobs in `jobs`. */
  constructor(nodes: Iterable<string>, now: () => number, hostOf?: (node: string) => HostState) {
    this.#hostOf = hostOf;
    this.#nodes = new Set(nodes);
    this.#now = now;
  }

  isDrained(node: string): boolean {
    return this.#drains.has(node);
  }

  /** What an operator types. */
  set(node: string, reason: string | null): void {
    if (reason === null) this.#drains.delete(node);
    else this.#drains.set(node, this.#drainOf(node, { reason, by: "operator", alert: null }));
  }

  /** Changes an existing drain. With a `state`, the node is down instead of drained. */
  amend(node: string, fields: Partial<Drain>): void {
    const drain = this.#drains.get(node);
    if (drain !== undefined) this.#drains.set(node, { ...drain, ...fields });
  }

  remove(node: string): void {
    this.#nodes.delete(node);
    this.#drains.delete(node);
  }

  async access(): Promise<Awaited<ReturnType<WorkScheduler["access"]>>> {
    return { scheduler: "slurm", problem: null, nextStep: null };
  }

  async drains(): Promise<readonly Drain[]> {
    this.#note("list", null);
    return [...this.#drains.keys()].flatMap((node) => this.#withJobs(node) ?? []);
  }

  async nodeNames(): Promise<readonly string[]> {
    return [...this.#nodes];
  }

  async inService(names: readonly string[]): Promise<readonly string[]> {
    return names.filter((name) => this.#nodes.has(name) && !this.#drains.has(name));
  }

  async presence(names: readonly string[]): Promise<ReadonlyMap<string, Presence>> {
    return new Map(names.map((name) => [name, this.#nodes.has(name) ? "present" : "deleted"]));
  }

  async look(node: string): Promise<ScheduledNode | null> {
    this.#note("look", node);
    if (!this.#nodes.has(node)) return null;
    const drain = this.#withJobs(node);
    return drain?.state === undefined
      ? { name: node, drain, isDown: this.#hostOf?.(node).isUp === false }
      : { name: node, drain: null, isDown: true, down: drain };
  }

  async drain({ name }: ScheduledNode, order: DrainOrder): Promise<void> {
    this.#note("drain", name);
    this.#drains.set(name, {
      ...this.#drainOf(name, order),
      ...((order.by !== "" || order.addedHold !== undefined) && readReason(markedReason(order), "")),
    });
  }

  async undrain({ name }: ScheduledNode): Promise<void> {
    this.#note("undrain", name);
    this.#drains.delete(name);
  }

  #withJobs(node: string): Drain | null {
    const [drain = null, jobIds] = [this.#drains.get(node), this.jobs.get(node)];
    const hasJob = this.#hostOf?.(node).hasJob;
    if (drain && hasJob !== undefined) return { ...drain, jobs: hasJob === null ? null : Number(hasJob) };
    return drain && jobIds ? { ...drain, jobs: jobIds.length, jobIds } : drain;
  }

  #note(act: SlurmCall["act"], node: string | null): void {
    this.calls.push({ act, node, at: this.#now() });
  }

  #drainOf(node: string, order: DrainOrder): Drain {
    return { ...order, node, scheduler: "slurm", since: Math.round(this.#now()), jobs: 0, jobIds: [] };
  }
}
