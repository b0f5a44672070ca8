import { type Link, peerKey } from "@ringrift/mesh-link/internal";
import type { Announcement, Peer } from "./cluster-state.ts";

const repeatMs = 250;
const expiryMs = 2_000;

/** Exchanges announcements between two servers for as long as either is waiting. */
export class Announcements {
  readonly #received = new Map<string, { readonly link: Link; readonly peer: Peer; readonly at: number }>();
  #sentAt = Number.NEGATIVE_INFINITY;
  #wasWaiting = false;

  receive(link: Link, announcement: Announcement, now: number): void {
    const voter = peerKey(link.peer);
    this.#received.set(voter, { link, peer: { ...announcement, voter }, at: now });
  }

  /** An announcement describes one process, so it ends with the connection. */
  peers(now: number): readonly Peer[] {
    for (const [voter, { link, at }] of this.#received)
      if (!link.isOpen || link.left || now - at > expiryMs) this.#received.delete(voter);
    return [...this.#received.values()].map(({ peer }) => peer);
  }

  send(links: readonly Link[], own: Announcement, now: number): void {
    if (now - this.#sentAt < repeatMs) return;
    const waiting = this.peers(now).flatMap(({ voter, isActive }) => (isActive ? [] : voter));
    // The end of the wait is announced once to every server.
    const isForAll = !own.isActive || this.#wasWaiting;
    this.#wasWaiting = !own.isActive;
    for (const [voter, link] of new Map(links.map((each) => [peerKey(each.peer), each]))) {
      if (!(isForAll || waiting.includes(voter))) continue;
      link.send({ type: "backend", ...own });
      this.#sentAt = now;
    }
  }
}
