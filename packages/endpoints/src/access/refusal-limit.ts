// core: pure
import type { AuditRecord } from "@ringrift/protocol/internal";

const recordsPerCaller = 10;
const maxCallers = 20;
const others = { actor: null, address: "various" } as const;

/** Limits the refusals that are recorded individually between two calls of `flush`, and counts the rest. */
export class RefusalLimit {
  readonly #callers = new Map<string, Pick<AuditRecord, "actor" | "address"> & { count: number }>();

  /** Always true for other categories. */
  admits({ category, actor, address }: AuditRecord): boolean {
    if (category !== "refusal") return true;
    const own = `${address} ${actor?.name}`;
    const key = this.#callers.has(own) || this.#callers.size < maxCallers ? own : "";
    const caller = this.#callers.get(key) ?? { ...(key === own ? { actor, address } : others), count: 0 };
    this.#callers.set(key, caller);
    caller.count += 1;
    return caller.count <= recordsPerCaller;
  }

  /** Starts a new interval. Returns one record for each caller that exceeded the limit. */
  flush(): readonly AuditRecord[] {
    const exceeded = [...this.#callers.values()].filter(({ count }) => count > recordsPerCaller);
    this.#callers.clear();
    return exceeded.map(({ count, ...caller }) => ({
      ...caller,
      category: "refusal",
      outcome: "denied",
      route: "",
      summary: `Further refused requests in the last minute: ${count - recordsPerCaller}`,
    }));
  }
}
