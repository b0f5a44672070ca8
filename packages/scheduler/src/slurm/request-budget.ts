import { setTimeout as sleep } from "node:timers/promises";
import {
  parseRateLimit,
  type RateLimit,
  requestsOf,
  reserveOf,
  type Tokens,
  tokensAt,
} from "./rate-limit.ts";

const limitMaxAgeSeconds = { known: 600, failed: 60 } as const;
const recheckMs = 100;

/**
 * Mirrors Slurm's rate limit for this user. Every command is counted, but only background commands wait, so that the
 * reads before a drain or a restart find tokens left.
 */
export class RequestBudget {
  /** Null while none is known to apply. */
  limit: RateLimit | null = null;
  readonly #readConfig: () => Promise<string>;
  readonly #nowSeconds: () => number;
  #tokens: Tokens = { count: Number.POSITIVE_INFINITY, at: 0 };
  #queue: Promise<void> = Promise.resolve();
  #readAfter = Number.NEGATIVE_INFINITY;

  constructor(readConfig: () => Promise<string>, nowSeconds: () => number) {
    this.#readConfig = readConfig;
    this.#nowSeconds = nowSeconds;
  }

  /** Counts a command that starts at once. */
  spend(commandLine: readonly string[]): void {
    this.#refreshLimit();
    // A throttled command takes its tokens later, so the count can be negative.
    const count = Math.max(-(this.limit?.bucketSize ?? 0), this.#available() - requestsOf(commandLine));
    this.#tokens = { count, at: this.#nowSeconds() };
  }

  /** Resolves when a background command may start, and counts it. */
  async admit(commandLine: readonly string[]): Promise<void> {
    if (requestsOf(commandLine) === 0) return;
    this.#refreshLimit();
    this.#queue = this.#queue.then(async () => {
      while (this.limit !== null && this.#available() < reserveOf(this.limit) + 1)
        await sleep(recheckMs, undefined, { ref: false });
      this.spend(commandLine);
    });
    await this.#queue;
  }

  #available(): number {
    const { limit } = this;
    return limit === null ? Number.POSITIVE_INFINITY : tokensAt(this.#tokens, limit, this.#nowSeconds());
  }

  #refreshLimit(): void {
    const [uid, now] = [process.getuid?.() ?? 0, this.#nowSeconds()];
    if (uid === 0 || now < this.#readAfter) return;
    this.#readAfter = now + limitMaxAgeSeconds.failed;
    const read = this.#readConfig().then((config) => {
      this.limit = parseRateLimit(config, uid);
      this.#readAfter = now + limitMaxAgeSeconds.known;
    });
    this.#queue = Promise.allSettled([this.#queue, read]).then(() => undefined);
  }
}
