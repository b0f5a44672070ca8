import { isLed, isOneCluster, names, startList, votersOf } from "@ringrift/consensus/internal";
import type { ServerAddress } from "@ringrift/mesh-link";
import { peerKey, votersDigest, withOwnAddresses } from "@ringrift/mesh-link/internal";
import type { ServerList } from "@ringrift/protocol";
import type { Frame, PeerIdentity } from "@ringrift/protocol/internal";
import type { DialTarget } from "./server-dialer.ts";

export type ServersFrame = Extract<Frame, { type: "servers" }>;

/**
 * What a linked server is to this one. A guest is of this cluster and not in its list: it gets all that members get, and only its
 * part in the election and its requests count. With a stranger, only lists are compared.
 */
export type Standing = "member" | "guest" | "stranger";

interface ListSource {
  readonly list: ServerList;
}

/** This server's list, and what the linked servers say of theirs. */
export class Roster {
  readonly #self: string;
  readonly #started: ServerList;
  readonly #source: ListSource | null;
  readonly #requiresTls: boolean;
  readonly #said = new Map<string, ServersFrame & { readonly instance: string }>();

  /** @param source null with a custom elector: then the list is that of the start command */
  constructor(
    self: string,
    started: readonly ServerAddress[],
    source: ListSource | null,
    requiresTls = false,
  ) {
    this.#requiresTls = requiresTls;
    this.#self = self;
    this.#started = startList(started);
    this.#source = source;
  }

  get list(): ServerList {
    return this.#source?.list ?? this.#started;
  }

  get started(): readonly ServerAddress[] {
    return this.#started.servers;
  }

  frame(): ServersFrame {
    return {
      type: "servers",
      list: { ...this.list, servers: this.#passedOn() },
      started: votersOf(this.#started),
      url: this.started.find(({ voter }) => voter === this.#self)?.url,
    };
  }

  /** A server that is alone is where its start command says. */
  #passedOn(): readonly ServerAddress[] {
    return this.list.servers.length === 1 ? this.addresses() : this.list.servers;
  }

  /** The list, with the addresses by which this server reaches them. */
  addresses(): readonly ServerAddress[] {
    return withOwnAddresses(this.list, this.started, this.#requiresTls);
  }

  hear(peer: PeerIdentity, frame: ServersFrame): void {
    this.#said.set(peerKey(peer), { ...frame, instance: peer.instance });
  }

  forget(voter: string): void {
    this.#said.delete(voter);
  }

  /** Null until the server has sent its list. */
  saidBy(peer: PeerIdentity): ServersFrame | null {
    const said = this.#said.get(peerKey(peer));
    return said?.instance === peer.instance ? said : null;
  }

  standingOf(peer: PeerIdentity): Standing {
    const { list } = this;
    const said = this.saidBy(peer);
    const isOwn =
      said === null ? peer.votersDigest === votersDigest(votersOf(list)) : isOneCluster(list, said.list);
    if (!isOwn) return "stranger";
    return names(list, peerKey(peer)) ? "member" : "guest";
  }

  /** The list of a server that is one of several in another cluster; else null. */
  otherCluster(peer: PeerIdentity): ServerList | null {
    const list = this.saidBy(peer)?.list;
    if (list === undefined || this.standingOf(peer) !== "stranger") return null;
    return isLed(list) && list.servers.length > 1 && names(list, peerKey(peer)) ? list : null;
  }

  /** Where to connect. The start command counts while it may still be followed, and while nobody is known to lead. */
  targets(hasLeader: boolean): DialTarget[] {
    const { list } = this;
    const isSure = isLed(list) || this.#source === null;
    const asksStarted = list.isOrdered !== true || !hasLeader;
    return [
      ...this.started.flatMap((each) =>
        asksStarted && !names(list, each.voter) ? { ...each, isSure: false } : [],
      ),
      ...this.addresses().map((each) => ({ ...each, isSure })),
    ].filter(({ voter }) => voter !== this.#self);
  }
}
