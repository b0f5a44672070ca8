import { schedulerOf } from "@ringrift/cluster-monitor/internal";
import { schedulerNames } from "@ringrift/presentation/internal";
import type {
  Drain,
  EventOccurrence,
  NodeHealth,
  RecoveryMemory,
  Scheduler,
  ViewNode,
} from "@ringrift/protocol";
import {
  asksForDrain,
  asRepairDrain,
  errorText,
  isManagedDrain,
  SchedulerError,
} from "@ringrift/protocol/internal";
import {
  markedReason,
  readReason,
  SchedulerInventory,
  type SchedulerReader,
  type WorkScheduler,
} from "@ringrift/scheduler/internal";
import { type AutomationState, automationHold } from "./core/automation-hold.ts";
import type { RecoveryFacts, RecoveryOrder, RepairFacts } from "./core/decision.ts";
import { type FailedOrder, holdOrders, isForgotten, nextFailure } from "./core/failed-orders.ts";
import { endangersJobs, isWell, type RecoveryNode } from "./core/node-signs.ts";
import { keepOwn } from "./core/own-drain.ts";
import type { RecoveryLimits } from "./core/recovery-limits.ts";
import { finishedRebootAt, isOpen, isTesting } from "./core/return-gate.ts";
import { compareDrains, drainsWhileSettling } from "./core/seen-drains.ts";
import { type RecoveryStep, stepRecovery } from "./core/step-recovery.ts";
import { rebootingNodes, restoreDrain } from "./repair/restore-drain.ts";
import { SchedulableNodes } from "./schedulable-nodes.ts";

const defaultPollSeconds = 10;
/** One that has never answered is asked again after this time. */
const unusedSeconds = 60;

/** What a server knows of the cluster. */
export interface RecoveryCluster {
  /** What is known of drained nodes, from this leader or an earlier one. */
  recovery(): RecoveryMemory;
  setRecovery(recovery: RecoveryMemory, occurrences: readonly EventOccurrence[]): void;
  /** Every agent that is not retired. */
  fleet(): readonly (RecoveryNode & Pick<NodeHealth, "jobs" | "endedJobs">)[];
  alerts(): ReturnType<RecoveryFacts["alerts"]> | null;
  isSettled(): boolean;
  /** The nodes that are not healthy, as far as the leader has decided it. */
  leaderView(): { readonly nodes: readonly (Pick<ViewNode, "faults"> & Partial<ViewNode>)[] } | null;
}

export interface LeaderRecoveryOptions {
  readonly cluster: RecoveryCluster;
  readonly schedulers: readonly WorkScheduler[];
  readonly limits: RecoveryLimits;
  /** A clock that never jumps. */
  readonly nowSeconds: () => number;
  /** Seconds since 1970. */
  readonly wallSeconds: () => number;
  /** True for a kind of fault for which nodes may be drained without a person. */
  readonly mayDrain: (kind: string, node?: string) => boolean;
  /** True for a fault kind whose drain starts an automatic repair. Only health-server continues one. */
  readonly mayRepair?: (kind: string, node?: string) => boolean;
  /** Throws where another server leads by now. */
  readonly assertLeader: () => void;
  readonly log: (level: "info" | "warn", text: string) => void;
}

/** On a server, all features share one inventory. */
export interface LeaderOptions extends Omit<LeaderRecoveryOptions, "schedulers"> {
  readonly inventory: SchedulerInventory;
  /** The time between listings of the drained nodes. */
  readonly pollSeconds?: number;
  readonly automation?: () => AutomationState;
  /** Counts a failure, whether or not it is logged. */
  readonly onFailure?: () => void;
}

function withInventory(options: LeaderRecoveryOptions): LeaderOptions {
  const agentIds = (): string[] => options.cluster.fleet().map(({ id }) => id);
  const inventory = new SchedulerInventory({ adapters: () => options.schedulers, agentIds });
  // Not a copy, because the caller's object can have getters.
  return Object.assign(Object.create(options), { inventory });
}

/**
 * Drains bad nodes, and lets repaired ones work again, while its server leads. What it knows goes
 * with the leader's view to all servers.
 */
export class LeaderRecovery {
  readonly #options: LeaderOptions;
  #leadsSince: number | null = null;
  #wellSince: RecoveryStep["wellSince"] = new Map();
  /** Null where the job schedulers could not be asked. */
  #drains: readonly Drain[] | null = null;
  /** The same at the last step. */
  #stepped: readonly Drain[] | null = null;
  /** Those that have answered. */
  readonly #inUse = new Set<Scheduler>();
  readonly #unusedUntil = new Map<Scheduler, number>();
  #listedAt = Number.NEGATIVE_INFINITY;
  /** By node, so that one node holds up no other. */
  readonly #failed = new Map<string, FailedOrder>();
  readonly #schedulable: SchedulableNodes;
  /** The automatic drains, by node, that are known to have been empty. */
  readonly #emptied = new Set<string>();
  #repairs: RepairFacts | undefined;
  #isBusy = false;

  constructor(options: LeaderRecoveryOptions | LeaderOptions) {
    this.#options = "schedulers" in options ? withInventory(options) : options;
    this.#schedulable = new SchedulableNodes(this.#options.inventory);
  }

  /** Tells it that a server leads from now on: its own, or another one. */
  lead(isOwn: boolean): void {
    this.#leadsSince = isOwn ? this.#options.nowSeconds() : null;
    this.#wellSince = new Map();
    this.#drains = null;
    this.#stepped = null;
    this.#emptied.clear();
    this.lookSoon();
  }

  /** @internal Includes the steps between a repair's drain and its undrain in the decisions. */
  enableRepairs(facts: RepairFacts): void {
    this.#repairs = facts;
  }

  /** @internal Decides each node's next step from the latest listing, and stores it. Null if there is nothing to decide. */
  decide(): RecoveryStep | null {
    const step = this.#step();
    const { cluster, inventory } = this.#options;
    const hasListing = this.#drains !== null || inventory.schedulers.length === 0;
    const isCurrent = (hasListing && cluster.isSettled()) || undefined;
    if (this.#leadsSince !== null && isCurrent !== cluster.recovery().isCurrent)
      cluster.setRecovery({ ...cluster.recovery(), isCurrent }, []);
    return step;
  }

  /** Asks the job schedulers at the next tick. */
  lookSoon(): void {
    this.#listedAt = Number.NEGATIVE_INFINITY;
  }

  /** One look and at most one act. While a job scheduler does not answer, there is no second one. */
  async tick(): Promise<void> {
    if (this.#leadsSince === null || this.#isBusy) return;
    this.#isBusy = true;
    try {
      await this.#list();
      const order = this.decide()?.order ?? null;
      if (order !== null && this.#options.automation?.() !== "unknown") await this.#attempt(order);
      await this.#shareSchedulable();
    } catch (error) {
      this.#options.onFailure?.();
      this.#options.log("warn", errorText(error));
    } finally {
      this.#isBusy = false;
    }
  }

  async #attempt(order: RecoveryOrder): Promise<void> {
    const listedBefore = this.#drains ?? [];
    let applied: Drain | null = null;
    try {
      applied = await this.#carryOut(order);
      this.#failed.delete(order.node);
      this.lookSoon();
    } catch (error) {
      if (!(error instanceof SchedulerError)) throw error;
      this.#options.onFailure?.();
      const before = this.#failed.get(order.node);
      // Where somebody else was quicker, the next look shows it.
      if (error.code === "NODE_CHANGED") this.lookSoon();
      else this.#failed.set(order.node, nextFailure(before, error, this.#options.nowSeconds()));
    }
    await this.#list();
    // Record the drain even if the listing failed or someone has already removed it; otherwise it would be repeated.
    if (applied !== null && !this.#drains?.some(({ node }) => node === order.node))
      this.#step([...(this.#drains ?? listedBefore), applied]);
    this.#step();
  }

  async #shareSchedulable(): Promise<void> {
    const { cluster, inventory, nowSeconds } = this.#options;
    const drained = new Set(this.#drains?.map(({ node }) => node));
    const faulty = (cluster.leaderView()?.nodes ?? []).flatMap(({ id, role, state = "unknown", faults }) =>
      id !== undefined && role === "agent" && !drained.has(id) && endangersJobs({ state, faults })
        ? [{ node: id, state }]
        : [],
    );
    const inUse = inventory.schedulers.filter(({ scheduler }) => this.#inUse.has(scheduler));
    const found = this.#drains === null ? [] : await this.#schedulable.among(faulty, inUse, nowSeconds());
    const { schedulable = [], ...rest } = cluster.recovery();
    if (this.#leadsSince !== null && JSON.stringify(found) !== JSON.stringify(schedulable))
      cluster.setRecovery(found.length === 0 ? rest : { ...rest, schedulable: found }, []);
  }

  /** An operator's drain is shown at once, although decisions wait until the agents have connected. */
  #shareWhileSettling(): void {
    const { cluster, wallSeconds, limits } = this.#options;
    if (this.#leadsSince === null || this.#drains === null || cluster.isSettled()) return;
    const memory = cluster.recovery();
    const nodes = new Map(cluster.fleet().map((node) => [node.id, node]));
    const drains = drainsWhileSettling(memory.drains, this.#drains, nodes);
    const { events } = compareDrains(memory, drains, nodes, Math.round(wallSeconds()), limits);
    cluster.setRecovery({ ...memory, drains }, events);
  }

  async #list(): Promise<void> {
    const { nowSeconds, log, pollSeconds = defaultPollSeconds } = this.#options;
    const now = nowSeconds();
    // Slurm can drop the drain of a rebooting node, which must be restored before the node is back.
    const rebooting = this.#inUse.has("slurm") ? rebootingNodes(this.#options) : [];
    // Nothing is drained without a list, so a failed one is retried soon.
    const interval = this.#drains === null ? Math.min(pollSeconds, defaultPollSeconds) : pollSeconds;
    const recheck = now - this.#listedAt < interval ? rebooting : undefined;
    if (recheck?.length === 0) return;
    if (recheck === undefined) {
      this.#listedAt = now;
      this.#schedulable.expire();
    }
    const due = this.#options.inventory.schedulers.filter(
      ({ scheduler }) => now >= (this.#unusedUntil.get(scheduler) ?? 0),
    );
    try {
      const lists = await Promise.all(due.map((scheduler) => this.#drainsOf(scheduler, recheck)));
      this.#drains = this.#inUse.size === 0 ? null : lists.flat();
      this.#shareWhileSettling();
    } catch (error) {
      this.#options.onFailure?.();
      if (this.#drains !== null) log("warn", errorText(error));
      this.#drains = null;
    }
  }

  /** Empty for one that has never answered: it may be installed and not in use. @throws SchedulerError */
  async #drainsOf(from: SchedulerReader, recheck: readonly string[] | undefined): Promise<readonly Drain[]> {
    const { cluster, inventory, nowSeconds } = this.#options;
    const { scheduler } = from;
    try {
      const active = new Set(cluster.fleet().map(({ id }) => id));
      const listed = await inventory.drains(from, { before: cluster.recovery().drains, recheck });
      const drains = listed.filter(({ node }) => active.has(node));
      this.#inUse.add(scheduler);
      return await Promise.all(drains.map((drain) => restoreDrain(drain, from, this.#options)));
    } catch (error) {
      const isInUse =
        this.#inUse.has(scheduler) ||
        cluster.recovery().drains.some((drain) => drain.scheduler === scheduler);
      if (isInUse) throw error;
      this.#unusedUntil.set(scheduler, nowSeconds() + unusedSeconds);
      return [];
    }
  }

  #step(drains: readonly Drain[] | null = this.#drains): RecoveryStep | null {
    const { cluster, nowSeconds, wallSeconds, limits } = this.#options;
    const { schedulers } = this.#options.inventory;
    if (this.#leadsSince === null || !cluster.isSettled() || this.#hasNothingToDo()) return null;
    this.#stepped = drains;
    const memory = cluster.recovery();
    // Where this leader cannot look, what an earlier one saw would never end.
    const seen = schedulers.length > 0 ? memory : { ...memory, isKnown: false, drains: [] };
    const nodes = cluster.fleet();
    const step = stepRecovery(
      { memory: seen, wellSince: this.#wellSince },
      {
        now: Math.round(wallSeconds()),
        leadsForSeconds: nowSeconds() - this.#leadsSince,
        nodes,
        drains,
        alerts: () => cluster.alerts() ?? [],
        ...holdOrders(this.#failed, nowSeconds()),
        scheduler: schedulers[0]?.scheduler ?? schedulerOf(nodes),
        mayAct: (fault, node) => this.#options.mayDrain(fault.kind, node),
        lacksScheduler: schedulers.length === 0,
        repair: this.#repairs,
        mayRepair: (fault, node) =>
          this.#options.mayDrain(fault.kind, node) && this.#options.mayRepair?.(fault.kind, node) === true,
        isPaused: this.#options.automation?.() === "paused",
      },
      limits,
    );
    this.#wellSince = step.wellSince;
    for (const [node, failure] of this.#failed)
      if (node !== step.order?.node && isForgotten(failure, nowSeconds())) this.#failed.delete(node);
    const events = this.#withoutRepeats(memory, step);
    if (events.length > 0 || JSON.stringify(step.memory) !== JSON.stringify(memory))
      cluster.setRecovery(step.memory, events);
    return step;
  }

  /** A job count can be unknown for a while, as during a reboot. A second `NODE_EMPTY` could trigger another one. */
  #withoutRepeats(before: RecoveryMemory, { memory, events }: RecoveryStep): readonly EventOccurrence[] {
    for (const { node, alert, jobs } of before.drains) {
      const continues =
        alert !== null && memory.drains.some((drain) => drain.node === node && drain.alert === alert);
      if (!continues || jobs) this.#emptied.delete(node);
      else if (jobs === 0) this.#emptied.add(node);
    }
    return events.filter((event) => event.name !== "NODE_EMPTY" || !this.#emptied.has(event.data.nodeId));
  }

  /** Most of the time no node is drained or should be. Then thousands of nodes are not looked at. */
  #hasNothingToDo(): boolean {
    const { cluster } = this.#options;
    const { isKnown, drains, undrained, steps, repairs } = cluster.recovery();
    if (undrained.length > 0 || steps !== undefined || repairs?.some(isOpen)) return false;
    if (drains.some((drain) => isManagedDrain(drain) || drain.manualRepair)) return false;
    // Those of people change only when the job scheduler lists them anew.
    if (this.#drains !== this.#stepped && (!isKnown || drains.length + (this.#drains?.length ?? 0) > 0))
      return false;
    if (this.#options.inventory.schedulers.length === 0 && (isKnown || drains.length > 0)) return false;
    return !(cluster.leaderView()?.nodes ?? []).some(({ id, faults }) =>
      faults.some(
        (fault) =>
          (fault.severity === "critical" && asksForDrain(fault)) || this.#options.mayDrain(fault.kind, id),
      ),
    );
  }

  /**
   * Reads the node again first, because someone else may have drained or undrained it.
   *
   * @returns the drain that was applied, if any
   * @throws SchedulerError
   */
  async #carryOut(order: RecoveryOrder): Promise<Drain | null> {
    const { cluster, inventory, assertLeader, log, wallSeconds } = this.#options;
    const { node, alert } = order;
    const found = await inventory.read(node);
    if (found === null)
      throw new SchedulerError(`Node ${node} was not found in the scheduler.`, {
        code: "NODE_NOT_SCHEDULED",
      });
    assertLeader();
    if (automationHold(this.#options.automation?.(), found.drain) !== null) return null;
    if (order.type === "undrain") {
      const before = cluster.recovery().drains.find((drain) => drain.node === node);
      if (found.drain === null || asRepairDrain(keepOwn(found.drain, before)).alert !== alert) return null;
      // A fault or a validation may have started during the query.
      if (!cluster.fleet().some((each) => each.id === node && isWell(each) && !isTesting(each))) return null;
      await inventory.undrain(found, finishedRebootAt(cluster.recovery(), node));
      log("info", `${node} recovered and returned to service`);
    } else if (found.drain === null) {
      if (found.isDown)
        throw new SchedulerError(
          `The node is down in ${schedulerNames[found.in.scheduler]} and is not schedulable.`,
          {
            code: "NODE_DOWN",
          },
        );
      const { type: _, node: __, ...mark } = order;
      const request = { ...mark, by: "" };
      await inventory.drain(found, request);
      log("info", `${node} drained: ${order.reason}`);
      const since = Math.round(wallSeconds());
      const stored = readReason(markedReason(request), "");
      return { ...stored, node, scheduler: found.in.scheduler, since, jobs: null, jobIds: [] };
    }
    return null;
  }
}
