// core: pure

/** Agents that lost every server are back within this time. */
const settleSeconds = 60;

/**
 * Whether this server knows the list of agents. After its start they connect one after the other,
 * and a busy server refuses some for a moment. A node that is missing then is unknown, not offline.
 */
export class StartupPeriod {
  #since: number;
  #turnedAway = 0;

  /** @param startedAt seconds since 1970, as every time here */
  constructor(startedAt: number) {
    this.#since = startedAt;
  }

  /** @param turnedAway how many connections were refused for lack of room since the start */
  note(turnedAway: number, now: number): void {
    if (turnedAway > this.#turnedAway) this.#since = now;
    this.#turnedAway = turnedAway;
  }

  /** Waits for the agents as after a start. */
  restart(now: number): void {
    this.#since = now;
  }

  isSettled(now: number): boolean {
    return now - this.#since >= settleSeconds;
  }
}
