// core: pure

/** Agents that lost all servers reconnect within this time. */
const settleSeconds = 60;

/**
 * Tracks whether this server's agent list is complete. After startup, agents connect gradually and a busy
 * server briefly rejects some. A node that is missing during this period is unknown, not offline.
 */
export class StartupPeriod {
  #since: number;
  #rejected = 0;

  /** @param startedAt A Unix timestamp, like all times in this class. */
  constructor(startedAt: number) {
    this.#since = startedAt;
  }

  /** @param rejected The number of connections rejected for lack of capacity since startup. */
  note(rejected: number, now: number): void {
    if (rejected > this.#rejected) this.#since = now;
    this.#rejected = rejected;
  }

  /** Starts a new period of waiting for the agents. */
  restart(now: number): void {
    this.#since = now;
  }

  isSettled(now: number): boolean {
    return now - this.#since >= settleSeconds;
  }
}
