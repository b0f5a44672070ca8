import type { Link } from "@ringrift/mesh-link/internal";
import type { JobQuery, JobReply } from "@ringrift/protocol/internal";

/** Longer than a server waits for Slurm. */
const timeoutMs = 60_000;

interface Open {
  readonly link: Link;
  readonly sentAt: number;
  readonly resolve: (reply: JobReply) => void;
}

/** An agent's pending job queries. */
export class JobQueries {
  readonly #open = new Map<number, Open>();
  #nextId = 0;

  /** Prefers the leader, so that all nodes of a job use the same server. */
  send(query: JobQuery, links: readonly Link[], leaderId: string | null, now: number): Promise<JobReply> {
    const link = links.find(({ peer }) => peer.nodeId === leaderId) ?? links[0];
    const id = this.#nextId++;
    if (!link?.send({ type: "job_query", id, query })) return Promise.resolve("unavailable");
    return new Promise((resolve) => this.#open.set(id, { link, sentAt: now, resolve }));
  }

  settle(link: Link, id: number, reply: JobReply): void {
    const open = this.#open.get(id);
    if (open?.link !== link) return;
    this.#open.delete(id);
    open.resolve(reply);
  }

  /** After a lost connection, the retry reaches another server. */
  tick(now: number): void {
    for (const [id, { link, sentAt }] of this.#open)
      if (!link.isOpen) this.settle(link, id, "busy");
      else if (now - sentAt >= timeoutMs) this.settle(link, id, "unavailable");
  }
}
