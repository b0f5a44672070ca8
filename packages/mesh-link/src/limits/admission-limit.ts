// core: pure
import { limits } from "../limits.ts";
import { TokenBucket } from "./token-bucket.ts";

/** Weight of the newest handshake in the running mean. */
const weightOfLast = 1 / 32;

/**
 * Admits as many new connections as the server can handle, and gives each of the others a time of its own to try again. So
 * a thousand agents that connect at once need two attempts each and not twenty.
 */
export class AdmissionLimit {
  readonly #accepts: TokenBucket;
  /** The latest time that was given to a peer, monotonic milliseconds. */
  #lastRetryAt: number;
  /** How long a handshake takes of late, milliseconds. */
  #handshakeMs = 0;

  constructor(now: number) {
    this.#accepts = new TokenBucket(limits.accepts, now);
    this.#lastRetryAt = now;
  }

  /** Whether one more connection is admitted now. */
  enter(now: number): boolean {
    return this.#accepts.take(now);
  }

  /** A handshake is over, however it ended. */
  noteHandshake(durationMs: number): void {
    this.#handshakeMs += (durationMs - this.#handshakeMs) * weightOfLast;
  }

  /**
   * How long a peer that is not admitted now should wait, milliseconds; null when too many wait already. Fewer times are
   * given than connections are admitted, which leaves room for peers without one. Where handshakes are slow, times are as far
   * apart as handshakes end, since only so many run at once (Little's law).
   */
  retryAfterMs(now: number): number | null {
    const apart = Math.max(1000 / limits.retriesPerSecond, this.#handshakeMs / limits.pendingPerAddress);
    const at = Math.max(this.#lastRetryAt, now) + apart;
    if (at - now > limits.longestRetryAfterMs) return null;
    this.#lastRetryAt = at;
    return Math.ceil(at - now);
  }
}
