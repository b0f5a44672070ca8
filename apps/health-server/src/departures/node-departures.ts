import type { Mesh } from "@ringrift/mesh";
import type { Overview } from "@ringrift/overview";
import type { StateFile } from "@ringrift/program";
import { errorText, RingRiftError } from "@ringrift/protocol";
import type { Departures } from "@ringrift/protocol/internal";
import type { WorkScheduler } from "@ringrift/recovery";
import { type SavedScheduledNodes, ScheduledNodes } from "@ringrift/recovery/internal";
import { expiredNodes } from "./departure-policy.ts";

/** A silent node is declared down 1.35 s after it becomes suspect. The scheduler should respond before that. */
const batchDelayMs = 200;
const sweepIntervalSeconds = 10;

export interface NodeDeparturesOptions {
  readonly nodeId: string;
  readonly mesh: Pick<Mesh, "forgetNodes" | "isWaking" | "onEvent" | "status">;
  readonly overview: Pick<Overview, "orchestrator" | "isSettled">;
  readonly schedulers: readonly WorkScheduler[];
  readonly file: Pick<StateFile<SavedScheduledNodes>, "load" | "save">;
  readonly forgetOfflineSeconds: number | null;
  readonly nowSeconds: () => number;
  readonly warn: (text: string) => void;
}

/** Forgets the nodes that have left permanently, while this server leads. */
export class NodeDepartures {
  readonly #options: NodeDeparturesOptions;
  readonly #schedulers: readonly ScheduledNodes[];
  /** A slow scheduler delays only its own queries. */
  readonly #querying = new Set<ScheduledNodes>();
  #isLeader = false;
  #isQueryPlanned = false;
  #sweptAt = 0;
  #lastWarning = "";

  constructor(options: NodeDeparturesOptions) {
    this.#options = options;
    const { nodeId, mesh, file, nowSeconds, warn } = options;
    const saved = file.load()?.nodes ?? [];
    const onChange = (): void =>
      file.save({ version: 1, nodes: this.#schedulers.flatMap((each) => each.toSave()) });
    this.#schedulers = options.schedulers.map(
      (scheduler) => new ScheduledNodes({ scheduler, saved, nowSeconds, onChange, warn }),
    );
    mesh.onEvent((event) => {
      if (event.type === "leader") this.#isLeader = event.leaderId === nodeId;
      if (event.type === "member" && event.previous === "alive") this.#querySoon();
    });
  }

  /** Call it once a second. */
  tick(): void {
    const { overview, forgetOfflineSeconds, nowSeconds } = this.#options;
    const { agents } = overview.orchestrator;
    const disconnected = agents.disconnected(nowSeconds());
    for (const scheduler of this.#schedulers) {
      void scheduler.refresh(agents.ids(), disconnected);
      void this.#query(scheduler);
    }
    if (!this.#mayDecide()) return;
    // After a server outage, every node looks as if it had been offline until it reconnects.
    void this.#forget(expiredNodes(disconnected, overview.isSettled() ? forgetOfflineSeconds : null));
    this.#sweep();
  }

  /** The orchestrator drops nodes that stayed only briefly, but the mesh keeps them. */
  #sweep(): void {
    const { mesh, overview, nowSeconds } = this.#options;
    if (nowSeconds() - this.#sweptAt < sweepIntervalSeconds) return;
    this.#sweptAt = nowSeconds();
    const stale = mesh
      .status()
      .members.filter(
        ({ id, role, link }) => role === "agent" && link === "left" && !overview.orchestrator.agents.has(id),
      );
    // They are already invisible, so a failure is not worth a warning.
    if (stale.length > 0) mesh.forgetNodes(new Map(stale.map(({ id }) => [id, ""]))).catch(() => undefined);
  }

  #querySoon(): void {
    if (this.#isQueryPlanned || this.#schedulers.length === 0) return;
    this.#isQueryPlanned = true;
    setTimeout(() => {
      this.#isQueryPlanned = false;
      for (const scheduler of this.#schedulers) void this.#query(scheduler);
    }, batchDelayMs).unref();
  }

  async #query(scheduler: ScheduledNodes): Promise<void> {
    const { overview, nowSeconds } = this.#options;
    if (!this.#mayDecide() || this.#querying.has(scheduler)) return;
    this.#querying.add(scheduler);
    const departures = await scheduler.departures(overview.orchestrator.agents.disconnected(nowSeconds()));
    this.#querying.delete(scheduler);
    if (departures.size === 0) return;
    void this.#forget(departures);
    // A large scale-down takes several queries.
    await this.#query(scheduler);
  }

  #mayDecide(): boolean {
    return this.#isLeader && !this.#options.mesh.isWaking();
  }

  /** After a failure, the nodes are found again. */
  async #forget(departures: Departures): Promise<void> {
    if (departures.size === 0) return;
    try {
      await this.#options.mesh.forgetNodes(departures);
      this.#lastWarning = "";
    } catch (error) {
      const text =
        error instanceof RingRiftError ? `${error.message} ${error.nextStep ?? ""}` : errorText(error);
      if (text !== this.#lastWarning) this.#options.warn(text);
      this.#lastWarning = text;
    }
  }
}
