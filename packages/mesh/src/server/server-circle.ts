import { setTimeout as sleep } from "node:timers/promises";
import { majority, names, votersOf } from "@ringrift/consensus/internal";
import { type Link, type LocalPeer, listenFirstMs, peerKey } from "@ringrift/mesh-link/internal";
import type { ServerList } from "@ringrift/protocol";
import type { MeshElector } from "../elector/mesh-elector.ts";
import type { EventHub } from "../event-hub.ts";
import { sendAll } from "./broadcast.ts";
import type { MemberTable } from "./member-table.ts";
import type { Roster, ServersFrame, Standing } from "./roster.ts";
import type { ServerLinks } from "./server-links.ts";

/** Longest wait for the servers of the start command. */
const longestListenMs = 3_000;
const listenStepMs = 20;

export interface ServerCircleOptions {
  readonly local: LocalPeer;
  readonly roster: Roster;
  readonly links: ServerLinks;
  readonly memberTable: MemberTable;
  readonly hub: EventHub;
  readonly ballots: MeshElector | null;
  /** Monotonic milliseconds. */
  readonly now: () => number;
  /** A server has become a guest or a member. */
  readonly onRisen: (link: Link, standing: Standing) => void;
  /** After the parts of this server have taken a list with other servers or addresses. */
  readonly onServers: () => void;
}

/** Keeps the links with other servers, and what this server makes of them, in step with the list. */
export class ServerCircle {
  readonly #options: ServerCircleOptions;
  readonly #standings = new WeakMap<Link, Standing>();
  /** Other servers that the elector knows as reachable. */
  readonly #reached = new Set<string>();
  #list: ServerList | null = null;
  #addresses: string;

  constructor(options: ServerCircleOptions) {
    this.#options = options;
    this.#addresses = JSON.stringify(options.roster.addresses());
  }

  standingOf(link: Link): Standing {
    return this.#standings.get(link) ?? "stranger";
  }

  /** Whether a server of this cluster was heard lately. */
  reaches(voter: string): boolean {
    const { links } = this.#options;
    return links.reaches(voter) && links.of(voter).some((link) => this.standingOf(link) !== "stranger");
  }

  mayVote(voter: string): boolean {
    const votes = (link: Link): boolean =>
      this.standingOf(link) !== "stranger" && link.peer.timing.election !== null;
    return this.#options.links.of(voter).some(votes);
  }

  /** Gives the others time to say that this server is one of them. Its data folder may be new, or from a backup. */
  async listenFirst(): Promise<void> {
    const { links, roster, now } = this.#options;
    const isAnswered = (): boolean =>
      links.hasTriedAll && links.allOfServers().every(({ peer }) => roster.saidBy(peer) !== null);
    const end = now() + longestListenMs;
    // Only the steps count: while a busy machine holds this process up, it hears nobody.
    for (let listenedMs = 0; now() < end; listenedMs += listenStepMs) {
      if (listenedMs >= listenFirstMs && isAnswered()) return;
      await sleep(listenStepMs);
    }
  }

  /** A link is open. The list is the first thing that the peer gets. */
  greet(link: Link): void {
    link.send(this.#options.roster.frame());
    if (link.peer.role === "server") this.#weigh();
  }

  /** The last link of a peer is gone. */
  lost({ peer }: Link): void {
    if (peer.role !== "server") return;
    this.#options.roster.forget(peerKey(peer));
    this.noteReach();
  }

  hear(link: Link, frame: ServersFrame): void {
    this.#options.roster.hear(link.peer, frame);
    this.#weigh();
  }

  /** Takes up a list that has changed. */
  sync(): void {
    const { local, roster, links, memberTable, hub, onServers } = this.#options;
    if (roster.list === this.#list) return;
    this.#list = roster.list;
    local.voters = votersOf(roster.list);
    sendAll(links.all(), roster.frame());
    const addresses = JSON.stringify(roster.addresses());
    const isOther = addresses !== this.#addresses;
    this.#addresses = addresses;
    if (isOther) for (const id of memberTable.setServers(local.voters)) hub.forget(id);
    this.#weigh();
    if (!isOther) return;
    hub.servers(roster.addresses());
    onServers();
  }

  #weigh(): void {
    const { roster, links, onRisen } = this.#options;
    for (const link of links.allOfServers()) {
      const [before, standing] = [this.standingOf(link), roster.standingOf(link.peer)];
      this.#standings.set(link, standing);
      if (standing !== before && standing !== "stranger") onRisen(link, standing);
    }
    this.noteReach();
  }

  /** Informs the elector which servers can be reached now and which cannot. */
  noteReach(): void {
    const { links, ballots } = this.#options;
    for (const voter of new Set([
      ...this.#reached,
      ...links.allOfServers().map(({ peer }) => peerKey(peer)),
    ])) {
      if (links.reaches(voter) === this.#reached.has(voter)) continue;
      if (this.#reached.delete(voter)) ballots?.linkDown(voter, false);
      else {
        this.#reached.add(voter);
        ballots?.linkUp(voter);
      }
    }
  }

  /** How the servers of the list that are heard elect: whether most do as this one, and whether any does not. */
  electors(): { readonly isShared: boolean; readonly isDisputed: boolean } {
    const { local, roster, links } = this.#options;
    const { list } = roster;
    const peers = new Map(links.allOfServers().map(({ peer }) => [peerKey(peer), peer]));
    const listed = [...peers].filter(([voter]) => names(list, voter));
    const alike = listed.filter(
      ([, { timing }]) => (timing.election === null) === (local.timing.election === null),
    );
    return {
      isShared: 1 + alike.length >= majority(list.servers.length),
      isDisputed: alike.length < listed.length,
    };
  }
}
