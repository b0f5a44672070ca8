// core: pure
import type { HealthCheckOrchestrator } from "@ringrift/node-state/internal";
import type { EventOccurrence } from "@ringrift/protocol";
import type { Departures, NodeListRevision, NodeTable } from "@ringrift/protocol/internal";

/** Outlasts a new server's first minute, during which a missing node's alerts would otherwise stay open. */
const reasonRetentionSeconds = 120;

interface AgentTableOptions {
  readonly orchestrator: HealthCheckOrchestrator;
  readonly emit: (event: EventOccurrence) => void;
  readonly nowSeconds: () => number;
  readonly revision: NodeListRevision | undefined;
}

/** The orchestrator's agents, as the table that the mesh synchronizes between servers. */
export class AgentTable implements NodeTable {
  readonly #options: AgentTableOptions;
  readonly #removed = new Map<string, { readonly reason: string; readonly at: number }>();
  #revision: NodeListRevision;
  onRemove: () => void = () => undefined;

  constructor(options: AgentTableOptions) {
    this.#options = options;
    this.#revision = options.revision ?? { origin: "", number: 0 };
  }

  revision(): NodeListRevision {
    return this.#revision;
  }

  ids(): readonly string[] {
    return this.#options.orchestrator.agents.ids();
  }

  has(id: string): boolean {
    return this.#options.orchestrator.agents.has(id);
  }

  remove(ids: readonly string[], revision: NodeListRevision, departures?: Departures): void {
    const { orchestrator, emit, nowSeconds } = this.#options;
    this.#revision = revision;
    const known = ids.filter((id) => this.has(id));
    if (known.length === 0) return;
    orchestrator.forget(known);
    for (const nodeId of known) {
      const reason = departures?.get(nodeId);
      this.#removed.set(nodeId, { reason: reason ?? "The node was forgotten.", at: nowSeconds() });
      if (reason !== undefined) emit({ name: "NODE_FORGOTTEN", data: { nodeId, reason } });
    }
    this.onRemove();
  }

  /** Why a node was recently forgotten; null for any other node. */
  removalReason(id: string): string | null {
    return this.#removed.get(id)?.reason ?? null;
  }

  tick(): void {
    const oldest = this.#options.nowSeconds() - reasonRetentionSeconds;
    for (const [id, { at }] of this.#removed) if (at < oldest || this.has(id)) this.#removed.delete(id);
  }
}
