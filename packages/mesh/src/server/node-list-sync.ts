import { majority } from "@ringrift/consensus/internal";
import { MeshError } from "@ringrift/mesh-link";
import { type Link, peerKey } from "@ringrift/mesh-link/internal";
import {
  type Departures,
  type Frame,
  maxMembersPerFrame,
  type NodeListRevision,
  type NodeTable,
  type Revocations,
} from "@ringrift/protocol/internal";
import type { Elector } from "../elector.ts";
import { sendAll, sendParts } from "./broadcast.ts";
import type { MemberTable } from "./member-table.ts";

type SyncFrame = Extract<Frame, { type: "node_revision" | "node_list" | "forget_nodes" }>;

const requestTimeoutMs = 4000;
/** Keeps the lists well below a link's limit of 50 membership frames per second. */
const gapPerFrameMs = 100;

export interface NodeListSyncOptions {
  readonly voter: string;
  readonly voters: () => readonly string[];
  readonly origin: () => string;
  /** One link to each connected server of the cluster. */
  readonly servers: () => readonly Link[];
  readonly elector: Pick<Elector, "view" | "leaseHeld">;
  readonly members: Pick<MemberTable, "agentIds" | "hasAgent" | "isAlive">;
  /** Disconnects an agent and removes it from the mesh's own tables. */
  readonly removeAgent: (id: string) => void;
  readonly revocations?: () => Revocations | undefined;
  /** Monotonic milliseconds. */
  readonly now: () => number;
  readonly wallMs: () => number;
}

interface PeerState {
  readonly instance: string;
  revision: NodeListRevision | null;
  /** The parts of its list that have arrived. */
  received: string[];
}

interface Request {
  readonly ids: readonly string[];
  readonly deadline: number;
  readonly outcome: PromiseWithResolvers<void>;
}

/**
 * Forgets nodes on all servers without keeping tombstones. The leader removes the nodes and raises its revision. A server
 * with a lower revision receives the IDs that remain, drops all others, and cannot introduce nodes until it has done so.
 * See docs/internals/decisions/0030-forgetting-nodes.md.
 */
export class NodeListSync {
  readonly #options: NodeListSyncOptions;
  readonly #peers = new Map<string, PeerState>();
  readonly #queued = new Map<string, string>();
  readonly #requests = new Set<Request>();
  /** Null if the application keeps no node table. */
  table: NodeTable | null = null;
  /** The servers that have announced a revision no newer than this one's since it became the leader. */
  readonly #confirmedBy = new Set<string>();
  #nextChangeAt = 0;

  constructor(options: NodeListSyncOptions) {
    this.#options = options;
  }

  async forget(departures: Departures): Promise<void> {
    const { voter, elector, servers, now } = this.#options;
    const { leader } = elector.view();
    const toLeader = servers().filter(({ peer }) => peerKey(peer) === leader);
    if (leader === voter) this.#queue(departures);
    else if (toLeader.length > 0)
      sendParts(toLeader, [...departures], (nodes) => ({ type: "forget_nodes", nodes }));
    else
      throw new MeshError("No nodes were forgotten, because the cluster has no leader.", {
        code: "NO_LEADER",
        nextStep: "Try again once a leader is elected.",
      });
    const outcome = Promise.withResolvers<void>();
    this.#requests.add({ ids: [...departures.keys()], deadline: now() + requestTimeoutMs, outcome });
    await outcome.promise;
  }

  /** Call it for each new link and once a second. A server that is ahead responds with its list. */
  announce(links: readonly Link[] = this.#options.servers()): void {
    if (this.table !== null) sendAll(links, { type: "node_revision", revision: this.#revision() });
  }

  receive(link: Link, frame: SyncFrame): void {
    if (this.table === null) return;
    if (frame.type === "forget_nodes") {
      this.#queue(new Map(frame.nodes));
      return;
    }
    const peer = this.#peer(link);
    peer.revision = frame.revision;
    const own = this.#revision();
    if (frame.revision.origin !== own.origin) return;
    if (frame.type === "node_list") {
      peer.received = frame.first ? [...frame.ids] : [...peer.received, ...frame.ids];
      if (peer.received.length < frame.total) return;
      const ids = new Set(peer.received.splice(0));
      if (ids.size === frame.total && frame.revision.number > own.number)
        this.#adopt(link, ids, frame.revision);
    } else if (frame.revision.number <= own.number) {
      this.#confirmedBy.add(peerKey(link.peer));
      if (frame.revision.number < own.number) this.#sendList([link]);
    }
  }

  /** Whether another server's information about an agent counts. */
  accepts(link: Link, agent: string): boolean {
    if (this.#isRevoked(agent)) return false;
    return this.table === null || this.#knows(agent) || this.#numberOf(link) >= this.#revision().number;
  }

  /** Reports have a lower priority than revisions, so an agent's last update can arrive after it was forgotten. */
  acceptsReport(link: Link, agent: string, isFull: boolean): boolean {
    if (this.#isRevoked(agent)) return false;
    return isFull ? this.accepts(link, agent) : this.#knows(agent) || this.#revision().number === 0;
  }

  /** A revocation is its own tombstone, so each server removes the node without a new revision. */
  removeRevoked(): void {
    const { revocations, removeAgent, elector, voter } = this.#options;
    const ids = [...(revocations?.()?.keys() ?? [])].filter((id) => this.#isRevoked(id) && this.#knows(id));
    if (ids.length === 0) return;
    for (const id of ids) removeAgent(id);
    const departures = new Map(ids.map((id) => [id, "The node was revoked by an administrator."]));
    this.table?.remove(ids, this.#revision(), elector.view().leader === voter ? departures : undefined);
  }

  #isRevoked(id: string): boolean {
    return this.#options.revocations?.()?.get(id)?.isBlocked === true;
  }

  tick(): void {
    const { elector, members, voter, now } = this.#options;
    if (!elector.leaseHeld()) {
      // A busy leader's lease can lapse for a moment.
      if (elector.view().leader !== voter) this.#queued.clear();
      this.#confirmedBy.clear();
    } else if (this.#queued.size > 0 && now() >= this.#nextChangeAt && this.#mayChange()) {
      const departures = new Map([...this.#queued].filter(([id]) => this.#knows(id) && !members.isAlive(id)));
      this.#queued.clear();
      if (departures.size > 0) this.#publish(departures, this.#revision().number);
    }
    for (const request of this.#requests) {
      const isDone =
        request.ids.every((id) => !this.#knows(id) || members.isAlive(id)) && this.#isReplicated();
      if (isDone) request.outcome.resolve();
      else if (now() >= request.deadline) request.outcome.reject(notConfirmed());
      else continue;
      this.#requests.delete(request);
    }
  }

  stop(): void {
    for (const { outcome } of this.#requests) outcome.reject(notConfirmed());
    this.#requests.clear();
  }

  #queue(departures: Departures): void {
    for (const [id, reason] of departures) if (this.#knows(id)) this.#queued.set(id, reason);
  }

  /** A new leader must first catch up with the other servers. */
  #mayChange(): boolean {
    const { elector, servers } = this.#options;
    const isBehind = servers().some((link) => this.#numberOf(link) > this.#revision().number);
    return !isBehind && this.#confirmedBy.size + 1 >= elector.view().quorum.need;
  }

  #isReplicated(): boolean {
    const { elector, servers } = this.#options;
    const current = servers().filter((link) => this.#numberOf(link) >= this.#revision().number);
    return current.length + 1 >= elector.view().quorum.need;
  }

  #adopt(from: Link, ids: ReadonlySet<string>, revision: NodeListRevision): void {
    const { elector, voter, voters, removeAgent } = this.#options;
    const { leader } = elector.view();
    if (leader !== null && leader !== voter && leader !== peerKey(from.peer)) return;
    // That revision never reached a majority, and its list lacks the nodes that have joined since.
    if (elector.leaseHeld() && this.#confirmedBy.size + 1 >= majority(voters().length)) {
      this.#publish(new Map(), revision.number);
      return;
    }
    const removed = this.#ids().filter((id) => !ids.has(id));
    for (const id of removed) removeAgent(id);
    this.table?.remove(removed, revision);
    this.announce();
  }

  #publish(departures: Departures, above: number): void {
    const { removeAgent, origin, servers, now, wallMs } = this.#options;
    const ids = [...departures.keys()];
    for (const id of ids) removeAgent(id);
    // The clock keeps two leaders from choosing the same number. The order does not depend on it.
    const number = Math.max(above + 1, Math.floor(wallMs()));
    this.table?.remove(ids, { origin: origin(), number }, departures);
    this.#sendList(servers());
    this.#nextChangeAt = now() + gapPerFrameMs * Math.ceil(this.#ids().length / maxMembersPerFrame);
  }

  #sendList(links: readonly Link[]): void {
    const all = this.#ids();
    const revision = this.#revision();
    sendParts(links, all, (ids, first) => ({ type: "node_list", revision, total: all.length, first, ids }));
  }

  #ids(): readonly string[] {
    const { members, voters } = this.#options;
    const ids = new Set([...(this.table?.ids() ?? []), ...members.agentIds()]);
    // A server that has just been added can report before the table knows its role.
    for (const voter of voters()) ids.delete(voter);
    return [...ids];
  }

  #knows(id: string): boolean {
    return this.#options.members.hasAgent(id) || this.table?.has(id) === true;
  }

  /** A server that moves to another cluster starts again at 0. */
  #revision(): NodeListRevision {
    const initial = { origin: this.#options.origin(), number: 0 };
    if (this.table?.revision().origin === initial.origin) return this.table.revision();
    this.table?.remove([], initial);
    return initial;
  }

  #numberOf(link: Link): number {
    const { revision } = this.#peer(link);
    return revision?.origin === this.#options.origin() ? revision.number : 0;
  }

  #peer({ peer }: Link): PeerState {
    const known = this.#peers.get(peerKey(peer));
    if (known?.instance === peer.instance) return known;
    const state: PeerState = { instance: peer.instance, revision: null, received: [] };
    this.#peers.set(peerKey(peer), state);
    return state;
  }
}

function notConfirmed(): MeshError {
  return new MeshError("The servers did not confirm that the nodes were forgotten.", {
    code: "NOT_AGREED",
    nextStep: "Check `ringrift nodes`, then try again.",
  });
}
