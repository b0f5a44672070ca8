// core: pure

/** The longest that a server leaves the election to others. */
const longestDeferralMs = 15_000;
/** Servers that follow the same leader receive its views within this time of each other. */
const toleranceMs = 2_000;
/** Covers a restart, and the 10 s between two saves of an unchanged view. */
const recentViewMs = 30_000;

export interface CandidacyFacts {
  /** Whether an election is due and this server could win it. */
  readonly canWin: boolean;
  /** The other listed servers, without those that are known to use another backend. */
  readonly rivals: readonly string[];
  /** Whether it could win without contacting any of the servers that followed the previous leader. */
  readonly winsAlone: boolean;
}

/**
 * A new leader continues from its own last view. With a missing or outdated one it would notify open alerts again and lose their
 * acknowledgements, so it defers to servers with a newer view. Times are monotonic milliseconds.
 */
export class Candidacy {
  readonly #startedAt: number;
  readonly #peerViewAt = new Map<string, number>();
  #viewAt: number;
  #couldWinSince: number | null = null;

  /** @param viewAgeMs Infinity without a saved view */
  constructor(viewAgeMs: number, now: number) {
    this.#startedAt = now;
    this.#viewAt = now - viewAgeMs;
  }

  /** Null without a view. */
  viewAgeMs(now: number): number | null {
    return Number.isFinite(this.#viewAt) ? Math.max(0, now - this.#viewAt) : null;
  }

  /** This server has received or published a view. */
  recordView(now: number): void {
    this.#viewAt = now;
  }

  /** Another server has connected, with a view of this age. */
  recordPeer(voter: string, viewAgeMs: number | null, now: number): void {
    this.#peerViewAt.set(voter, now - (viewAgeMs ?? Number.POSITIVE_INFINITY));
  }

  forgetPeer(voter: string): void {
    this.#peerViewAt.delete(voter);
  }

  /** Whether the server must not campaign now. Call it regularly. */
  defers({ canWin, rivals, winsAlone }: CandidacyFacts, now: number): boolean {
    this.#couldWinSince = canWin ? (this.#couldWinSince ?? now) : null;
    if (now - (this.#couldWinSince ?? now) >= longestDeferralMs) return false;
    const waitsForAll =
      winsAlone && now - this.#startedAt < longestDeferralMs && this.#startedAt - this.#viewAt > recentViewMs;
    return rivals.some((voter) => {
      const viewAt = this.#peerViewAt.get(voter);
      return viewAt === undefined ? waitsForAll : viewAt > this.#viewAt + toleranceMs;
    });
  }
}
