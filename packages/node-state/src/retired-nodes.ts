// core: pure

import type { Retirement } from "@ringrift/decisions/internal";
import type { EventOccurrence } from "@ringrift/protocol";
import { eventReason } from "./event-reason.ts";

/** The retired nodes, and the unretired ones that have not reported since. */
export class RetiredNodes {
  #retired: ReadonlyMap<string, Retirement> = new Map();
  readonly #returned = new Set<string>();

  get all(): ReadonlyMap<string, Retirement> {
    return this.#retired;
  }

  of(id: string): Retirement | null {
    return this.#retired.get(id) ?? null;
  }

  /** True for an unretired node until it reports, because its earlier reports are stale. */
  isReturning(id: string): boolean {
    return this.#returned.has(id);
  }

  reported(id: string): void {
    this.#returned.delete(id);
  }

  keepOnly(isKnown: (id: string) => boolean): void {
    for (const id of this.#returned) if (!isKnown(id)) this.#returned.delete(id);
  }

  /** Replaces the set. See `HealthCheckOrchestrator.setRetired`. @returns the unretired IDs, and the events */
  replace(
    next: ReadonlyMap<string, Retirement>,
    emitSince: number | null,
  ): { readonly returned: readonly string[]; readonly events: readonly EventOccurrence[] } {
    const before = this.#retired;
    const returned = [...before.keys()].filter((id) => !next.has(id));
    const added = [...next].filter(
      ([id, { at }]) => !before.has(id) && (emitSince === null || at >= emitSince),
    );
    this.#retired = new Map(next);
    for (const id of next.keys()) this.#returned.delete(id);
    for (const id of returned) this.#returned.add(id);
    const unretired = emitSince === null ? [...before].filter(([id]) => !next.has(id)) : [];
    const eventsOf = (name: "NODE_RETIRED" | "NODE_UNRETIRED", nodes: readonly [string, Retirement][]) =>
      nodes.map(([nodeId, { reason }]) => ({ name, data: { nodeId, reason: eventReason(reason) } }));
    return {
      returned,
      events: [...eventsOf("NODE_RETIRED", added), ...eventsOf("NODE_UNRETIRED", unretired)],
    };
  }
}
