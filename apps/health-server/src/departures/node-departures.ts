import type { ClusterState } from "@ringrift/cluster-state/internal";
import type { MemberView, Mesh, MeshStatus } from "@ringrift/mesh";
import type { StateFile } from "@ringrift/program";
import { RingRiftError, type Scheduler } from "@ringrift/protocol";
import {
  type Departures,
  errorText,
  holdsHiddenFaults,
  isRebooting,
  needsInspection,
} from "@ringrift/protocol/internal";
import { type SavedScheduledNodes, ScheduledNodes } from "@ringrift/recovery/internal";
import type { SchedulerInventory, SchedulerReader } from "@ringrift/scheduler/internal";
import type { LeaderTerm, LeaderWork } from "../leader/leadership.ts";
import { type Task, type TaskRunner, tickMs } from "../tasks/task-runner.ts";
import { expiredNodes, hasCrashed } from "./departure-policy.ts";

/** Nodes that disconnect together share a query. */
const batchDelayMs = 200;
const maxHoldSeconds = 8;

type Cluster = Pick<ClusterState, "orchestrator" | "isSettled" | "recovery" | "alerts">;

interface NodeDeparturesOptions {
  readonly mesh: Pick<Mesh, "forgetNodes" | "onEvent">;
  readonly file: Pick<StateFile<SavedScheduledNodes>, "load" | "save">;
  readonly forgetOfflineSeconds: number | null;
  readonly nowSeconds: () => number;
  readonly warn: (text: string) => void;
}

/** Forgets the nodes that have left permanently, while this server leads. The cluster state depends on `holdAll`. */
export class NodeDepartures {
  readonly #options: NodeDeparturesOptions;
  readonly #schedulers = new Map<Scheduler, ScheduledNodes>();
  /** As loaded. The entries of a scheduler that has not been detected yet are saved unchanged. */
  #saved: SavedScheduledNodes["nodes"];
  /** Empty unless this server is the leader. */
  readonly #queryTasks = new Map<Scheduler, Task>();
  /** The nodes that disconnected within `maxHoldSeconds`. */
  readonly #disconnectedAt = new Map<string, number>();
  #isQueryPlanned = false;
  #lastWarning = "";

  constructor(options: NodeDeparturesOptions) {
    this.#options = options;
    const { mesh, file, nowSeconds } = options;
    const onLateLoad = ({ nodes }: SavedScheduledNodes): void => {
      this.#saved = nodes;
      for (const each of this.#schedulers.values()) each.restore(nodes);
      this.#save();
    };
    this.#saved = file.load(onLateLoad)?.nodes ?? [];
    mesh.onEvent((event) => {
      if (event.type !== "member" || event.previous !== "alive" || this.#queryTasks.size === 0) return;
      this.#disconnectedAt.set(event.member.id, nowSeconds());
      this.#querySoon();
    });
  }

  /** Keeps a node suspect while the scheduler is being queried, so that a slow response does not pause training. */
  hold(member: MemberView): MemberView {
    const since = member.link === "down" ? this.#disconnectedAt.get(member.id) : undefined;
    const isHeld =
      since !== undefined &&
      [...this.#schedulers.values()].some((each) => each.mayHaveLeft(member.id, since));
    return isHeld ? { ...member, link: "suspect" } : member;
  }

  holdAll(status: MeshStatus): MeshStatus {
    for (const [id, at] of this.#disconnectedAt)
      if (this.#options.nowSeconds() - at > maxHoldSeconds) this.#disconnectedAt.delete(id);
    if (this.#disconnectedAt.size === 0) return status;
    return { ...status, members: status.members.map((member) => this.hold(member)) };
  }

  isInUse(scheduler: Scheduler): boolean {
    return this.#schedulers.get(scheduler)?.isInUse ?? false;
  }

  /** Forgotten nodes whose scheduler names must not pass to another host. */
  reservedIds(): readonly string[] {
    return [...this.#schedulers.values()].flatMap((each) => each.reservedIds());
  }

  /** Every server tracks the schedulers' nodes. Each scheduler has its own task, so that a slow one delays no other. */
  addTasks(
    tasks: TaskRunner,
    { orchestrator: { agents } }: Cluster,
    inventory: Pick<SchedulerInventory, "allSchedulers">,
  ): void {
    for (const name of ["slurm", "kubernetes"] as const)
      tasks.every(`${name}_nodes`, tickMs, (task) => {
        const scheduler = inventory.allSchedulers.find((each) => each.scheduler === name);
        const nodes = this.#schedulers.get(name) ?? (scheduler && this.#track(scheduler, task));
        return nodes?.refresh(agents.ids(), agents.disconnected(this.#options.nowSeconds()));
      });
  }

  /** Queries a scheduler about the nodes that have disconnected. */
  startQueries(cluster: Cluster, name: Scheduler, term: LeaderTerm, task: Task): LeaderWork {
    this.#queryTasks.set(name, task);
    term.onEnd(() => this.#queryTasks.delete(name));
    return { tick: () => this.#query(cluster, this.#schedulers.get(name), term, task) };
  }

  #track(scheduler: SchedulerReader, listTask: Task): ScheduledNodes {
    const nodes = new ScheduledNodes({
      nowSeconds: this.#options.nowSeconds,
      warn: this.#options.warn,
      scheduler,
      saved: this.#saved,
      onChange: () => this.#save(),
      onFailure: (kind) =>
        (kind === "list" ? listTask : this.#queryTasks.get(scheduler.scheduler))?.reportFailure(),
    });
    this.#schedulers.set(scheduler.scheduler, nodes);
    return nodes;
  }

  #save(): void {
    const tracked = [...this.#schedulers.values()].flatMap((each) => each.toSave());
    const others = this.#saved.filter(({ scheduler }) => !this.#schedulers.has(scheduler));
    this.#options.file.save({ version: 1, nodes: [...tracked, ...others] });
  }

  forgetExpired(cluster: Cluster, task: Task): void {
    const { forgetOfflineSeconds, nowSeconds } = this.#options;
    const disconnected = cluster.orchestrator.agents.disconnected(nowSeconds());
    const kept = disconnected.length === 0 ? new Set() : this.#keptNodes(cluster);
    const absent = disconnected.filter(({ id }) => !kept.has(id));
    // After a server outage, every node looks as if it had been offline until it reconnects.
    void this.#forget(expiredNodes(absent, cluster.isSettled() ? forgetOfflineSeconds : null), task);
  }

  /** A repair's reboot is also a clean shutdown. A node that awaits an inspection would be undrained without its alert. */
  #keptNodes(cluster: Cluster): ReadonlySet<string | null> {
    const { repairs = [], drains } = cluster.recovery();
    const drained = new Set<string | null>(drains.filter(holdsHiddenFaults).map(({ node }) => node));
    const alerts = drains.length === 0 ? [] : (cluster.alerts() ?? []);
    const held = alerts.filter(
      (alert) =>
        alert.state !== "resolved" &&
        (alert.kind === "inspection_required" || (drained.has(alert.node) && needsInspection(alert))),
    );
    return new Set([...repairs.filter(isRebooting), ...held].map(({ node }) => node));
  }

  #querySoon(): void {
    if (this.#isQueryPlanned || this.#schedulers.size === 0) return;
    this.#isQueryPlanned = true;
    setTimeout(() => {
      this.#isQueryPlanned = false;
      for (const task of this.#queryTasks.values()) task.runNow();
    }, batchDelayMs).unref();
  }

  async #query(
    cluster: Cluster,
    scheduler: ScheduledNodes | undefined,
    term: LeaderTerm,
    task: Task,
  ): Promise<void> {
    if (scheduler === undefined) return;
    const disconnected = cluster.orchestrator.agents.disconnected(this.#options.nowSeconds());
    const departures = await scheduler.departures(
      disconnected.map((node) => ({
        id: node.id,
        lastSeenSeconds: node.lastSeenSeconds,
        hasCrashed: hasCrashed(node),
      })),
    );
    if (departures.size === 0 || !term.mayAct()) return;
    void this.#forget(departures, task);
    // A large scale-down takes several queries.
    await this.#query(cluster, scheduler, term, task);
  }

  /** After a failure, the nodes are found again. */
  async #forget(departures: Departures, task: Task): Promise<void> {
    if (departures.size === 0) return;
    try {
      await this.#options.mesh.forgetNodes(departures);
      this.#lastWarning = "";
    } catch (error) {
      task.reportFailure();
      const text =
        error instanceof RingRiftError ? `${error.message} ${error.nextStep ?? ""}` : errorText(error);
      if (text !== this.#lastWarning) this.#options.warn(text);
      this.#lastWarning = text;
    }
  }
}
