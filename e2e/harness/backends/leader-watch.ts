import { setTimeout as sleep } from "node:timers/promises";
import type { ServersAnswer } from "@ringrift/protocol/internal";
import type { Member } from "../cluster/cluster.ts";

const pollMs = 50;

/** Consecutive responses in which a server named itself as leader. The bounds exclude request latency. */
interface Tenure {
  readonly server: Member;
  readonly firstResponseAt: number;
  lastRequestAt: number;
}

/** Polls each server independently, so that a frozen one does not hide the others. */
export class LeaderWatch {
  readonly #tenures: Tenure[] = [];
  #isStopped = false;

  add(server: Member): void {
    void this.#poll(server);
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** At least 1 if even one response fell within another server's tenure. */
  twoLeadersMs(): number {
    if (this.#tenures.length === 0) throw new Error("No leader was observed.");
    let total = 0;
    for (const [index, a] of this.#tenures.entries())
      for (const b of this.#tenures.slice(index + 1))
        if (a.firstResponseAt < b.lastRequestAt && b.firstResponseAt < a.lastRequestAt)
          total += Math.max(1, Math.min(a.lastRequestAt, b.lastRequestAt) - b.firstResponseAt);
    return Math.round(total);
  }

  longestGapMs(): number {
    const gaps = this.#tenures.map(
      ({ firstResponseAt }, index) => firstResponseAt - (this.#tenures[index - 1]?.lastRequestAt ?? Infinity),
    );
    return Math.round(Math.max(0, ...gaps));
  }

  /** For comparison with the servers' logs. */
  timeline(): string {
    const time = (at: number): string => new Date(performance.timeOrigin + at).toISOString();
    return this.#tenures
      .map(
        (each) => `${each.server.id} led from ${time(each.firstResponseAt)} to ${time(each.lastRequestAt)}`,
      )
      .join("\n");
  }

  async #poll(server: Member): Promise<void> {
    let tenure: Tenure | null = null;
    while (!this.#isStopped) {
      const lastRequestAt = performance.now();
      if (!(await claimsLeadership(server))) tenure = null;
      else if (tenure !== null) tenure.lastRequestAt = lastRequestAt;
      else {
        tenure = { server, firstResponseAt: performance.now(), lastRequestAt };
        this.#tenures.push(tenure);
      }
      await sleep(pollMs);
    }
  }
}

async function claimsLeadership({ id, url }: Member): Promise<boolean> {
  try {
    return ((await (await fetch(`${url}/v1/servers`)).json()) as ServersAnswer).leaderId === id;
  } catch {
    return false;
  }
}
