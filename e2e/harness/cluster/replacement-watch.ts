import type { Member } from "./cluster.ts";

/** So long a program may know no leader: the servers elect one, and agents hear of it from them. */
const handOverMs = 10_000;

/** Refusals that can happen whenever a program stops or starts; all others mean that two programs do not fit together. */
const usualRefusals: readonly string[] = [
  "duplicate_node",
  "handshake_timeout",
  "not_loopback",
  "not_running",
  "old_incarnation",
  "refused_by_peer",
];
/** Drops expected while a server is down or frozen, or the leader changes. Released agents also count a report on a closing connection. */
const usualDrops = /^(?:unreachable_voter|unconfirmed_view|report|(?:stale|late|unsent)_.*)$/;

/** Asks the programs of a cluster again and again while they are replaced one by one, and notes what does not work on. */
export class ReplacementWatch {
  readonly #members: readonly Member[];
  readonly #found = new Set<string>();
  readonly #watching: Promise<unknown>;
  #isOver = false;

  constructor(members: readonly Member[]) {
    this.#members = members;
    this.#watching = Promise.all(members.map((member) => this.#watch(member)));
  }

  /** Reads what a program counts from its start; to be called before it is stopped. */
  async readCounts(member: Member): Promise<void> {
    for (const reason of Object.keys((await member.status()).cluster.mesh.refused))
      if (!usualRefusals.includes(reason)) this.#found.add(`${member.id} refused a connection: ${reason}`);
    const metrics = await (await fetch(`${member.url}/metrics`)).text();
    for (const [, what = ""] of metrics.matchAll(/^ringrift_dropped_total\{what="(.*)"\} [1-9]/gm))
      if (!usualDrops.test(what)) this.#found.add(`${member.id} dropped ${what}`);
  }

  /** Ends the watch, and says what went wrong. */
  async end(): Promise<readonly string[]> {
    this.#isOver = true;
    await this.#watching;
    for (const member of this.#members) await this.readCounts(member);
    return [...this.#found];
  }

  async #watch(member: Member): Promise<void> {
    let ledAt = performance.now();
    while (!this.#isOver) {
      const status = await member.status(2_000).catch(() => null);
      // A program that does not answer is being replaced.
      if (status === null || (status.cluster.leaderId !== null && status.cluster.quorum.held))
        ledAt = performance.now();
      if (performance.now() - ledAt > handOverMs) this.#found.add(`${member.id} knows no leader`);
      if (status?.pipeline.state === "paused") this.#found.add(`${member.id}: ${status.pipeline.text}`);
      await new Promise((resolve) => setTimeout(resolve, 1000));
    }
  }
}
