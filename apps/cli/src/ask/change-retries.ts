import { RingRiftError } from "@ringrift/protocol";

/** Server error codes for a change that was not applied, but may succeed in a moment. */
const transientCodes: ReadonlySet<unknown> = new Set([
  "NO_LEADER",
  "PROPOSALS_FULL",
  "QUESTIONS_FULL",
  "AGREED_MOVED",
  "REPORT_PENDING",
]);
/** Matches the servers' Retry-After header. */
const intervalMs = 1_000;
const maxRetries = 10;

/** Retries the changes of one command during a leader election or at the servers' rate limit. */
export class ChangeRetries {
  /** Since the last success, so that a lasting outage delays a list of nodes only once. */
  #retries = 0;

  async run<Value>(change: () => Promise<Value>): Promise<Value> {
    for (;;)
      try {
        const value = await change();
        this.#retries = 0;
        return value;
      } catch (error) {
        const isTransient = error instanceof RingRiftError && transientCodes.has(error.cause);
        if (!isTransient || this.#retries >= maxRetries) throw error;
        this.#retries += 1;
        await new Promise((resolve) => setTimeout(resolve, intervalMs));
      }
  }
}
