// A server that stood still, as in a frozen machine or a full swap, wakes up with old knowledge: another one may lead, and its
// peers have closed their connections. Times are milliseconds of a clock that goes on meanwhile.

/** A shorter break is too short for an election. */
const noticedMs = 500;
/** After a longer one, peers may have given this server up. */
const longMs = 4_000;
/** Until the ends of their connections have been read. */
const readingMs = 1_000;
/** The longest wait of an agent between two attempts to connect. */
const longestWaitMs = 30_000;

/** What the server knows now. */
export interface WakingFacts {
  /** It holds the lease, or is connected with the leader. */
  isLeaderSure(): boolean;
  /** As the leader: whether it misses a member that it heard at this time or later. */
  missesMembers(since: number): boolean;
  /** As a follower: whether its newest view of the cluster is from before this time. */
  missesView(since: number): boolean;
}

/** Whether a server stood still, and has not heard the others since. It waits no longer than it stood still. */
export class Standstill {
  readonly #facts: WakingFacts;
  #ranAt: number | null = null;
  #last: { readonly from: number; readonly wokeAt: number } | null = null;

  constructor(facts: WakingFacts) {
    this.#facts = facts;
  }

  /** Cheap, and right also for what runs before the first tick after a standstill. */
  isWaking(now: number): boolean {
    const from = this.#ranAt;
    if (from === null) return false;
    this.#ranAt = now;
    // A break while it wakes does not put the end off.
    if (now - from > (this.#last === null ? noticedMs : longMs)) this.#last = { from, wokeAt: now };
    if (this.#last === null) return false;
    const stoodMs = this.#last.wokeAt - this.#last.from;
    const isOver = now - this.#last.wokeAt >= Math.min(stoodMs, longestWaitMs);
    if (isOver || (stoodMs <= longMs && this.#facts.isLeaderSure())) this.#last = null;
    return this.#last !== null;
  }

  /** Call it several times a second. */
  tick(now: number): void {
    this.#ranAt ??= now;
    if (!this.isWaking(now) || this.#last === null || now - this.#last.wokeAt < readingMs) return;
    const { from, wokeAt } = this.#last;
    const facts = this.#facts;
    if (facts.isLeaderSure() && !facts.missesMembers(from - longMs) && !facts.missesView(wokeAt))
      this.#last = null;
  }
}
