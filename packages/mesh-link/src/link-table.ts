import type { PeerIdentity } from "@ringrift/protocol/internal";
import type { RefusalReason } from "./handshake/auth.ts";
import type { Link, LinkEnd } from "./link.ts";

/**
 * The cores' name of a peer: the voter id of a server, which outlives its node id, or the node id
 * of an agent.
 */
export function peerKey(peer: Pick<PeerIdentity, "voter" | "nodeId">): string {
  return peer.voter ?? peer.nodeId;
}

/**
 * The open connections by peer. Two servers have two, one opened by each, so that one may break.
 */
export class LinkTable {
  readonly #missedTicks: number;
  readonly #links = new Map<string, Set<Link>>();
  /** The same links by role: thousands of agents must not be walked to find three servers. */
  readonly #byRole = { server: new Map<string, Set<Link>>(), agent: new Map<string, Set<Link>>() };
  readonly #keyOfNode = new Map<string, string>();
  /** Cached until a link opens or ends, because every tick needs the list. */
  #all: readonly Link[] | null = null;

  /** @param missedTicks ticks of silence after which a peer counts as not reached */
  constructor(missedTicks: number) {
    this.#missedTicks = missedTicks;
  }

  /** Why a new link of this peer must be refused beside the open ones; null when it may open. */
  problemWith(peer: PeerIdentity): RefusalReason | null {
    const key = peerKey(peer);
    const sameNode = this.#keyOfNode.get(peer.nodeId);
    if (sameNode !== undefined && sameNode !== key) return "duplicate_node";
    for (const link of this.of(key)) {
      const other = link.peer.instance !== peer.instance;
      if (other && this.#isHeard(link)) return "duplicate_node";
    }
    return null;
  }

  /** Adds a link; links of the same direction, or of a process that this one replaces, end. */
  add(link: Link): void {
    const key = peerKey(link.peer);
    for (const old of this.of(key)) {
      if (old.direction === link.direction || old.peer.instance !== link.peer.instance) old.end("replaced");
    }
    const links = this.#links.get(key) ?? new Set();
    links.add(link);
    this.#all = null;
    this.#links.set(key, links);
    this.#byRole[link.peer.role].set(key, links);
    this.#keyOfNode.set(link.peer.nodeId, key);
  }

  /** Removes an ended link. True when it was the peer's last. */
  remove(link: Link): boolean {
    const key = peerKey(link.peer);
    const links = this.#links.get(key);
    if (links === undefined || !links.delete(link)) return false;
    this.#all = null;
    if (links.size > 0) return false;
    this.#links.delete(key);
    this.#byRole[link.peer.role].delete(key);
    this.#keyOfNode.delete(link.peer.nodeId);
    return true;
  }

  /**
   * The connections of one peer, the preferred one first. It is a copy, so connections may end
   * during a loop.
   */
  of(key: string): Link[] {
    return this.#inOrder(this.#links.get(key) ?? []);
  }

  ofNode(nodeId: string): Link[] {
    return this.of(this.#keyOfNode.get(nodeId) ?? nodeId);
  }

  /** Whether the peer was heard lately on one of its links. */
  reaches(key: string): boolean {
    return this.of(key).some((link) => this.#isHeard(link));
  }

  /** The number of peers. */
  get size(): number {
    return this.#links.size;
  }

  has(key: string): boolean {
    return this.#links.has(key);
  }

  all(): Link[] {
    this.#all ??= [...this.#links.values()].flatMap((links) => [...links]);
    return [...this.#all];
  }

  /** The links of each peer of a role, those to be used first in front. */
  *peers(role: PeerIdentity["role"]): Generator<readonly Link[]> {
    for (const links of this.#byRole[role].values()) yield this.#inOrder(links);
  }

  /** Ticks every link, and cuts those that are silent for longer than the limit. */
  tick(limitTicks: number): void {
    for (const link of this.all()) {
      link.tick();
      if (link.quietTicks > limitTicks) link.end("silent_peer" satisfies LinkEnd);
    }
  }

  /**
   * The oldest comes first while it is alive: frames that alternate between two connections
   * overtake one another.
   */
  #inOrder(links: Iterable<Link>): Link[] {
    const all = [...links];
    const silence = (link: Link): number => (this.#isHeard(link) ? 0 : link.quietTicks);
    return all.length > 1 ? all.sort((a, b) => silence(a) - silence(b)) : all;
  }

  #isHeard({ quietTicks }: Link): boolean {
    return quietTicks < this.#missedTicks;
  }
}
