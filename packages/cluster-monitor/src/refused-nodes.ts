// core: pure
import type { Fault, LinkState, OpenFault } from "@ringrift/protocol";

/** A node that runs was refused, as the mesh says it. */
export interface Refusal {
  readonly nodeId: string;
  /** Where the claim to be this node came from; null where it is proven. */
  readonly address: string | null;
  readonly fault: Fault;
  /** It counts for this long. */
  readonly lastsSeconds: number;
}

/** An agent that starts again meets its own old connection for some seconds. */
const secondHostSeconds = 5;
/** The servers agree within this time that an agent has connected. */
const agreementSeconds = 3;

/** The last refusal of each known node. Times are seconds. */
export class RefusedNodes {
  readonly #last = new Map<string, Refusal & { readonly since: number; readonly at: number }>();
  /** When each address of a refused node was last blocked. */
  readonly #blockedAt = new Map<string, number>();

  /** @param knownAddress Where the node's connection came from last. Claims from elsewhere are those of strangers. */
  add(refusal: Refusal, knownAddress: string | undefined, now: number): void {
    const { nodeId, address, fault } = refusal;
    if (address !== null && address !== knownAddress) return;
    const before = this.#current(nodeId, now);
    const since = before?.fault.kind === fault.kind ? before.since : now;
    this.#last.set(nodeId, { ...refusal, since, at: now });
    if (address !== null && !this.#blockedAt.has(address)) this.#blockedAt.set(address, 0);
  }

  /** Many refused agents behind one address get it blocked, and then they do not say their names. */
  block(address: string, now: number): void {
    if (this.#blockedAt.has(address)) this.#blockedAt.set(address, now);
  }

  /** A rejected agent stays rejected until the servers agree that it is back. Otherwise it would briefly be down. */
  connect(nodeId: string, now: number): void {
    const last = this.#current(nodeId, now);
    if (last?.fault.kind !== "agent_refused") this.forget(nodeId);
    else this.#last.set(nodeId, { ...last, address: null, at: now, lastsSeconds: agreementSeconds });
  }

  forget(nodeId: string): void {
    this.#last.delete(nodeId);
  }

  /** Drops what counts no more. */
  tidy(now: number): void {
    for (const id of this.#last.keys()) if (this.#current(id, now) === undefined) this.#last.delete(id);
    const used = new Set([...this.#last.values()].map(({ address }) => address));
    for (const address of this.#blockedAt.keys()) if (!used.has(address)) this.#blockedAt.delete(address);
  }

  /** Why the node has no connection, or for one that has: that a second host has its name. */
  faultOf(nodeId: string, link: LinkState, now: number): OpenFault | null {
    const refusal = this.#current(nodeId, now);
    if (refusal === undefined) return null;
    const ageSeconds = Math.max(0, Math.round(now - refusal.since));
    const counts =
      refusal.fault.kind === "name_taken"
        ? link === "alive" && ageSeconds >= secondHostSeconds
        : link !== "alive";
    return counts ? { ...refusal.fault, ageSeconds } : null;
  }

  #current(nodeId: string, now: number): (Refusal & { readonly since: number }) | undefined {
    const last = this.#last.get(nodeId);
    if (last === undefined) return undefined;
    const at = Math.max(last.at, this.#blockedAt.get(last.address ?? "") ?? 0);
    return now - at <= last.lastsSeconds ? last : undefined;
  }
}
