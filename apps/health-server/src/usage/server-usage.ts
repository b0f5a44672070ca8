import type { ClusterState } from "@ringrift/cluster-state/internal";
import type { EndpointsApp } from "@ringrift/endpoints";
import { HistoryError } from "@ringrift/history/internal";
import type { ServerMesh } from "@ringrift/mesh/internal";
import type { MetricFamily } from "@ringrift/metrics";
import type { ProgramContext } from "@ringrift/program";
import { errorText, type UsageNote } from "@ringrift/protocol/internal";
import type { SchedulerConnection } from "@ringrift/scheduler/internal";
import {
  BufferedBlocks,
  compact,
  hourSeconds,
  profileOf,
  readCounters,
  UsageReplication,
  type UsageStore,
} from "@ringrift/usage/internal";
import type { LeaderTerm, LeaderWork } from "../leader/leadership.ts";
import { type Task, type TaskRunner, tickMs } from "../tasks/task-runner.ts";
import { LeaderUsage } from "./leader-usage.ts";
import { usageFamilies } from "./usage-metrics.ts";
import { addUsageRoutes, type UsageRouteParts } from "./usage-routes.ts";

const announceSeconds = 30;
/** Agents reconnect, and the other servers list their blocks, within this time. */
const startupSeconds = 5;

type Operation = "recording" | "buffer" | "storage";

interface UsageParts {
  readonly store: UsageStore;
  readonly mesh: Pick<ServerMesh, "onEvent" | "sendUsage">;
  readonly cluster: Pick<ClusterState, "orchestrator" | "recovery" | "events" | "alerts" | "jobTracker">;
  readonly context: ProgramContext;
  readonly schedulers: Pick<SchedulerConnection, "allocations">;
  /** The disk space for restoring dropped detail. */
  readonly roomBytes: () => number;
}

/** Usage accounting on one server: the leader records it, and every server replicates and serves it. */
export class ServerUsage {
  readonly #parts: UsageParts;
  readonly #replication: UsageReplication;
  readonly #blocks: BufferedBlocks;
  #counters: ReadonlyMap<string, number> = new Map();
  /** The latest error of each operation. Only the same operation's success clears it. */
  readonly #errors = new Map<Operation, unknown>();
  #task: Task | null = null;
  #isStopped = false;
  #hasReceived = false;
  #announceAt = 0;

  constructor(parts: UsageParts) {
    const { mesh, roomBytes } = parts;
    const store = new BufferedBlocks(parts.store);
    const { nowSeconds, wallSeconds } = parts.context.clock;
    this.#parts = parts;
    this.#blocks = store;
    this.#replication = new UsageReplication({
      nowSeconds,
      wallSeconds,
      store,
      roomBytes,
      send: (message, to) => mesh.sendUsage(message, to),
    });
    mesh.onEvent((event) => {
      if (event.type === "connected" && event.role === "server")
        this.#replication.announce(event.nodeId).catch((error) => this.#fail("storage", error));
      if (event.type === "usage")
        this.#replication.receive(event.nodeId, event.message).then(
          () => {
            this.#hasReceived ||= event.message.kind === "part";
          },
          (error) => this.#fail("storage", error),
        );
    });
  }

  addTasks(tasks: TaskRunner): void {
    tasks.every("usage_replication", tickMs, () => this.#replication.tick());
    this.#task = tasks.every("usage", tickMs, () =>
      this.#update().catch((error) => this.#fail("storage", error)),
    );
  }

  startSampling(term: LeaderTerm, task: Task): LeaderWork {
    const { cluster, schedulers, context } = this.#parts;
    const { clock, startedAtSeconds } = context;
    const usage = new LeaderUsage({
      store: this.#blocks,
      cluster,
      clock,
      readAllocations: (ids) => schedulers.allocations(ids, task.reportFailure),
      mayRecord: () =>
        term.mayAct() &&
        this.#replication.missing().length === 0 &&
        clock.nowSeconds() - startedAtSeconds >= startupSeconds,
    });
    term.onEnd(() => this.#errors.delete("recording"));
    const tick = async (): Promise<void> => {
      if (!usage.isDue()) return;
      await usage.record().then(
        () => this.#errors.delete("recording"),
        (error) => term.mayAct() && this.#fail("recording", error, task),
      );
      this.#announceAt = 0;
      this.#task?.runNow();
    };
    return { tick };
  }

  families(): MetricFamily[] {
    return usageFamilies(this.#counters);
  }

  /** Why the database is unusable. Other errors appear only in the log and in usage reports. */
  problem(): string | null {
    const error = [...this.#errors.values()].find((each) => each instanceof HistoryError);
    return error === undefined ? null : problemText(error);
  }

  addRoutes(app: EndpointsApp, parts: Pick<UsageRouteParts, "price" | "findArray">): void {
    const { store, cluster, context } = this.#parts;
    addUsageRoutes(app, {
      ...parts,
      store,
      wallSeconds: context.clock.wallSeconds,
      hasNode: (id) => cluster.orchestrator.getNodeHealth(id)?.retired === null,
      currentProfile: (id) => {
        const node = cluster.orchestrator.getNodeHealth(id);
        return node ? profileOf(node) : null;
      },
      notes: () => this.#notes(),
    });
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#parts.store.close();
  }

  async #update(): Promise<void> {
    const { store, context } = this.#parts;
    const { clock } = context;
    if (clock.nowSeconds() >= this.#announceAt) {
      this.#announceAt = clock.nowSeconds() + announceSeconds;
      await this.#replication.announce();
      await this.#blocks.flush().then(
        () => this.#errors.delete("buffer"),
        (error) => this.#fail("buffer", error),
      );
    } else if (!this.#hasReceived && !this.#errors.has("storage")) return;
    if (this.#isBackfilling()) return;
    this.#hasReceived = false;
    await compact(store, clock.wallSeconds());
    this.#counters = await readCounters(store);
    this.#errors.delete("storage");
  }

  /** In normal operation, only the latest hours and one revised hour are in transit. */
  #isBackfilling(): boolean {
    const recent = this.#parts.context.clock.wallSeconds() - 2 * hourSeconds;
    return this.#replication.missing().filter((id) => id < recent).length > 1;
  }

  #notes(): UsageNote[] {
    const texts = this.#problems();
    if (this.#isBackfilling())
      texts.push("This server is still copying records from the others, so the totals are incomplete.");
    return texts.map((text) => ({ code: "stale", text }));
  }

  #problems(): string[] {
    return [...new Set([...this.#errors.values()].map(problemText))];
  }

  #fail(operation: Operation, error: unknown, task: Task | null = this.#task): void {
    const problem = problemText(error);
    if (!this.#problems().includes(problem) && !this.#isStopped) this.#parts.context.log.error(problem);
    this.#errors.set(operation, error);
    task?.reportFailure();
  }
}

function problemText(error: unknown): string {
  return `GPU usage is not being stored: ${errorText(error)}`;
}
