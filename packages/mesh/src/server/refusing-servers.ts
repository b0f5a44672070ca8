// core: pure
import { refusalLastsMs } from "../link/client/back-off.ts";
import type { RefusalReason } from "../link/handshake/auth.ts";

/** The two servers are set otherwise. Other refusals pass by themselves. */
const ofSettings: ReadonlySet<RefusalReason> = new Set([
  "refused_by_peer",
  "version",
  "cluster",
  "voter_unknown",
  "voters_differ",
  "timing",
  "key",
  "certificate",
]);

/** The servers of the list that run, and with which no connection is possible. Times are monotonic milliseconds. */
export class RefusingServers {
  readonly #last = new Map<string, { readonly name: string; readonly at: number }>();

  /**
   * @param name What people call the server.
   * @returns false for a refusal that says nothing of its settings
   */
  refused(voter: string, name: string, reason: RefusalReason, now: number): boolean {
    if (!ofSettings.has(reason)) return false;
    this.#last.set(voter, { name, at: now });
    return true;
  }

  /** It is connected, or runs no more. */
  forget(voter: string): void {
    this.#last.delete(voter);
  }

  list(now: number): { readonly voter: string; readonly name: string }[] {
    return [...this.#last].flatMap(([voter, { name, at }]) =>
      now - at <= refusalLastsMs ? { voter, name } : [],
    );
  }
}
