import { type ClusterMember, formatEpoch, parseEpoch, type StartNumber } from "@ringrift/consensus/internal";
import type { Link } from "@ringrift/mesh-link/internal";
import type { LeaderView, StatusRetirement } from "@ringrift/protocol";
import type { Elector } from "../elector.ts";
import type { EventHub } from "../event-hub.ts";
import type { MemberView, MeshOptions } from "../mesh.ts";
import { type StatusHead, sendAll, sendObservations, sendStatus, sendVerdict } from "./broadcast.ts";
import type { MemberTable } from "./member-table.ts";
import type { ServerLinks } from "./server-links.ts";

/**
 * Up to this many members, agents get all of them with each heartbeat, so that the ages stay right.
 * Above it they get only the servers: thousands of agents with a list of thousands each would be
 * millions of entries.
 */
const fewMembers = 50;

export interface StatusPublisherOptions {
  readonly mesh: MeshOptions;
  readonly voter: string;
  readonly voters: () => readonly string[];
  /** Whether a server of this cluster was heard lately. */
  readonly reaches: (voter: string) => boolean;
  readonly start: StartNumber;
  readonly memberTable: MemberTable;
  readonly links: ServerLinks;
  readonly elector: Elector;
  readonly hub: EventHub;
  readonly sendView: (links: readonly Link[], view: LeaderView, term: number) => void;
  /** After each view that this server receives or publishes. */
  readonly onView: () => void;
  /** Monotonic milliseconds. */
  readonly now: () => number;
}

/** Sends what a server knows to its listeners, to the other servers and to its agents. */
export class StatusPublisher {
  readonly #options: StatusPublisherOptions;
  #seq = 0;
  /** The leader's last decision, and when it arrived here. */
  #decided: { readonly view: LeaderView; readonly at: number } | null = null;
  #retired: ReadonlyMap<string, StatusRetirement> = new Map();
  #accepts: ReadonlyMap<string, string> = new Map();
  /** Whether the agents got all members last time. */
  #toldFew = true;

  constructor(options: StatusPublisherOptions) {
    this.#options = options;
  }

  /** Takes over what the leader decided, and passes a changed gate on to the agents at once. */
  takeView(view: LeaderView): void {
    const before = this.#decided?.view.gate.state;
    this.#decided = { view, at: this.#options.now() };
    this.#options.onView();
    if (view.gate.state !== before) sendStatus(this.#options.links.agents(), this.head(), [], false);
  }

  /** Takes over which nodes are retired, and sends that to the agents for which it changed. */
  takeRetired(retired: ReadonlyMap<string, StatusRetirement>): void {
    const before = this.#retired;
    this.#retired = retired;
    for (const link of this.#options.links.agents())
      if (before.has(link.peer.nodeId) !== retired.has(link.peer.nodeId)) this.#sendRetired(link);
  }

  /** Takes over the open orders to accept parts, and sends the new ones. */
  takeAccepts(orders: ReadonlyMap<string, string>): void {
    const before = this.#accepts;
    this.#accepts = orders;
    if (orders.size === 0) return;
    for (const link of this.#options.links.agents())
      if (before.get(link.peer.nodeId) !== orders.get(link.peer.nodeId)) this.#sendAccept(link);
  }

  #sendAccept(link: Link): void {
    const order = this.#accepts.get(link.peer.nodeId);
    if (order !== undefined) link.send({ type: "accept", order });
  }

  #sendRetired(link: Link): void {
    link.send({ type: "retired", retired: this.#retired.get(link.peer.nodeId) ?? null });
  }

  /** As the leader: sends what it decided to the other servers. */
  sendView(links: readonly Link[] = this.#options.links.servers()): void {
    const { leaderVoter, term } = this.head();
    if (leaderVoter === this.#options.voter && this.#decided !== null)
      this.#options.sendView(links, this.#decided.view, term);
  }

  /** Leader and quorum as this server knows them now. */
  head(): StatusHead {
    const { voters: ids, reaches, voter, elector, memberTable } = this.#options;
    const { leader, epoch, quorum } = elector.view();
    const voters = ids().map((id) => ({ id, reachable: id === voter || reaches(id) }));
    return {
      leaderVoter: leader,
      leaderId: leader === null ? null : memberTable.nodeIdOf(leader),
      term: epoch.term,
      epoch: formatEpoch(epoch),
      quorum: { ...quorum, voters },
      gate: this.#gate(),
    };
  }

  #gate(): StatusHead["gate"] {
    if (this.#decided === null) return undefined;
    const { view, at } = this.#decided;
    return { ...view.gate, ageMs: Math.max(0, this.#options.now() - at) };
  }

  /** Every member as this server lists it, itself first. */
  views(): MemberView[] {
    const { memberTable, voter, now } = this.#options;
    const at = now();
    const others = memberTable.verdicts().filter(({ member }) => member !== voter);
    return [this.ownView(), ...others.map((member) => memberTable.view(member, at))];
  }

  /** The same for the servers alone. */
  serverViews(): MemberView[] {
    const { memberTable, voter, now } = this.#options;
    const others = memberTable.verdicts().filter(({ member, role }) => role === "server" && member !== voter);
    return [this.ownView(), ...others.map((member) => memberTable.view(member, now()))];
  }

  /** The members that agents get, without this server. */
  #viewsOf(members: readonly ClusterMember[]): MemberView[] {
    const { memberTable, voter, now } = this.#options;
    const at = now();
    const all = memberTable.size <= fewMembers;
    return members
      .filter(({ member, role }) => member !== voter && (all || role === "server"))
      .map((member) => memberTable.view(member, at));
  }

  ownView(): MemberView {
    const { nodeId, version } = this.#options.mesh;
    return {
      id: nodeId,
      role: "server",
      link: "alive",
      lastSeenSeconds: 0,
      reason: "Server started.",
      unreachableFrom: [],
      version,
    };
  }

  /** Sends a peer that has just connected all data. */
  welcome(link: Link): void {
    const { memberTable, now } = this.#options;
    if (link.peer.role === "agent") {
      sendStatus([link], this.head(), this.#viewsForAgents(), true);
      this.#sendRetired(link);
      this.#sendAccept(link);
    } else {
      sendObservations([link], memberTable.ownViews(now()));
      this.sendWholeVerdict([link]);
      this.sendView([link]);
    }
  }

  /** Sends listeners, servers and agents what changed since the last call. */
  flush(): void {
    const { memberTable, links, elector, hub, voter, now } = this.#options;
    const at = now();
    const head = this.head();
    const leads = head.leaderVoter === voter;
    const follows = head.leaderVoter !== null && !leads;
    const standing = leads && elector.leaseHeld() ? "leader" : follows ? "follower" : "leaderless";
    memberTable.stand(standing, parseEpoch(head.epoch), at);
    const servers = links.servers();
    sendObservations(servers, memberTable.takeChangedViews(at));
    const changed = memberTable.takeChangedVerdicts();
    hub.massFailure(memberTable.massFailure(at));
    const leaderChanged = hub.leader(head.leaderId, head.term);
    const quorumChanged = hub.quorum(head.quorum);
    if (leaderChanged) this.sendWholeVerdict(servers);
    else if (leads) sendVerdict(servers, head.term, changed);
    const views = changed
      .filter(({ member }) => member !== voter)
      .map((member) => memberTable.view(member, at));
    for (const view of views) hub.member(view);
    const forAgents = this.#viewsOf(changed);
    if (forAgents.length > 0 || leaderChanged || quorumChanged)
      sendStatus(links.agents(), head, forAgents, false);
  }

  /** Sends the regular heartbeat to the other servers. */
  heartbeat(loopLagMs: number): void {
    const { links, memberTable, start, now } = this.#options;
    this.#seq += 1;
    const head = this.head();
    const servers = links.servers();
    sendAll(links.allOfServers(), {
      type: "heartbeat",
      seq: this.#seq,
      incarnation: { boot: start.value, counter: 0 },
      loopLagMs,
      epoch: head.epoch,
      leaderId: head.leaderId,
      quorum: { have: head.quorum.have, need: head.quorum.need },
    });
    sendObservations(servers, servers.length > 0 ? memberTable.ownViews(now()) : []);
  }

  /** After a change of the list: a removed server is missing only in a whole status. */
  tellServers(): void {
    sendStatus(this.#options.links.agents(), this.head(), this.#viewsForAgents(), true);
  }

  /** Sends the agents the regular status. What changes is sent at once, by `flush`. */
  tellAgents(): void {
    const { links, memberTable } = this.#options;
    const agents = links.agents();
    const few = memberTable.size <= fewMembers;
    // When the cluster grows above the limit, one more full status removes the other agents from
    // the list.
    const whole = few || this.#toldFew;
    this.#toldFew = few;
    sendStatus(agents, this.head(), whole ? this.#viewsForAgents() : [], whole);
    for (const link of agents) if (link.takeGap("status")) this.welcome(link);
  }

  /** The leader's whole list; nothing unless this server leads. */
  sendWholeVerdict(links: readonly Link[] = this.#options.links.servers()): void {
    const { leaderVoter, term } = this.head();
    const { voter, memberTable } = this.#options;
    if (leaderVoter === voter) sendVerdict(links, term, memberTable.verdicts());
  }

  #viewsForAgents(): MemberView[] {
    return [this.ownView(), ...this.#viewsOf(this.#options.memberTable.verdicts())];
  }
}
