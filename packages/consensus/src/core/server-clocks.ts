// core: pure
import type { ServerClock } from "@ringrift/protocol";

/** How often each server is asked: clocks drift by less than 10 ms in that time. */
export const clockAskMs = 60_000;
/** Older answers are dropped. */
const forgetMs = 5 * clockAskMs;

interface Answer {
  readonly server: string;
  readonly offsetMs: number;
  readonly uncertaintyMs: number;
  /** Monotonic milliseconds. */
  readonly at: number;
}

/**
 * Compares the servers' clocks with this node's, as NTP does (RFC 5905, section 8). The server read its clock at some moment
 * between question and answer, so half of that time is the largest possible error.
 */
export class ServerClocks {
  /** The question that a server has not answered yet, by voter id. */
  readonly #asked = new Map<string, number>();
  readonly #answers = new Map<string, Answer>();

  /** @returns what the answer will repeat */
  ask(voter: string, now: number): number {
    this.#asked.set(voter, now);
    return now;
  }

  /** Takes a server's answer; one without a question, or to an older question, is ignored. */
  take(
    { voter, server }: { readonly voter: string; readonly server: string },
    answer: { readonly askedAt: number; readonly wallMs: number },
    { now, wallMs }: { readonly now: number; readonly wallMs: number },
  ): void {
    if (this.#asked.get(voter) !== answer.askedAt) return;
    this.#asked.delete(voter);
    // The monotonic clock measures the delay, so that a change of the wall clock does not matter.
    const uncertaintyMs = Math.max(0, now - answer.askedAt) / 2;
    const offsetMs = wallMs - (answer.wallMs + uncertaintyMs);
    this.#answers.set(voter, { server, offsetMs, uncertaintyMs, at: now });
  }

  /** The link is gone, and its answers with it. */
  forget(voter: string): void {
    this.#asked.delete(voter);
    this.#answers.delete(voter);
  }

  /** The newest answer of each server. */
  view(now: number): ServerClock[] {
    return [...this.#answers.values()]
      .filter(({ at }) => now - at <= forgetMs)
      .map(({ server, offsetMs, uncertaintyMs, at }) => ({
        server,
        offsetSeconds: offsetMs / 1000,
        uncertaintySeconds: uncertaintyMs / 1000,
        ageSeconds: Math.max(0, now - at) / 1000,
      }));
  }
}
