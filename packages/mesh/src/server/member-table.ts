import {
  type ClusterMember,
  compareEpochs,
  countAgents,
  createMembership,
  createVerdict,
  defaultMembershipTiming,
  type Epoch,
  firstFence,
  forgetMember,
  type Incarnation,
  type Membership,
  type MembershipInput,
  type MembershipResult,
  type Observation,
  observationOf,
  observations,
  observe,
  type Standing,
  setServers,
  stepVerdict,
  type Verdict,
} from "@ringrift/consensus/internal";
import { peerKey, wantedLinks } from "@ringrift/mesh-link/internal";
import type { NodeRole } from "@ringrift/protocol";
import type { ObservationFrame, PeerIdentity, VerdictMemberFrame } from "@ringrift/protocol/internal";
import type { MassFailureView, MemberView } from "../mesh.ts";

/** So many names of former members are kept before they are dropped. */
const namesInPassing = 100;

interface MemberName {
  readonly nodeId: string;
  readonly version: string;
  /** The key that it last connected with. */
  readonly kid?: string | undefined;
  /** Where an agent's connection came from last. */
  readonly address?: string | undefined;
}

/** This server's own view of the members, their state for the whole cluster, and their names. */
export class MemberTable {
  readonly #self: string;
  readonly #membership: Membership;
  readonly #verdict: Verdict;
  readonly #names = new Map<string, MemberName>();
  /** Members whose state changed in this server's view since it was last sent. */
  readonly #unshared = new Set<string>();
  /** Members whose state for the cluster changed since it was last sent. */
  readonly #changed = new Set<string>();

  constructor(
    self: string,
    servers: readonly string[],
    heartbeatMs: number,
    now: number,
    excludesFailedServers = false,
  ) {
    this.#self = self;
    // A suspect member gets time to reconnect. Slow heartbeats lengthen that time, fast ones do not
    // shorten it.
    const suspicionMs = Math.max(defaultMembershipTiming.suspicionMs, heartbeatMs);
    const timing = { ...defaultMembershipTiming, heartbeatMs, suspicionMs };
    this.#membership = createMembership({ self, servers, timing }, now);
    this.#verdict = createVerdict({
      self,
      servers,
      viewFreshMs: Math.max(3_000, 3 * heartbeatMs),
      excludesFailedServers,
    });
  }

  /** Gives an input to the membership core, and its results to the verdict at once. */
  observe(input: MembershipInput, now: number): MembershipResult {
    const result = observe(this.#membership, input, now);
    for (const { member: id } of result.transitions) {
      const member = this.#membership.members.get(id);
      if (member === undefined || !member.homes.includes(this.#self)) continue;
      this.#unshared.add(id);
      this.#note(
        stepVerdict(
          this.#verdict,
          { type: "view", from: this.#self, observations: [observationOf(this.#membership, member, now)] },
          now,
        ),
      );
    }
    return result;
  }

  /** Takes another list of servers. Returns the node ids of those that are no members any more. */
  setServers(servers: readonly string[]): string[] {
    const gone = this.#verdict.servers.filter((id) => !servers.includes(id));
    setServers(this.#membership, servers);
    this.#verdict.servers = servers;
    // The list may be that of another cluster, with lower epochs.
    this.#verdict.fence = firstFence;
    for (const id of gone) forgetMember(this.#verdict, id);
    return gone.map((id) => this.nodeIdOf(id));
  }

  agentIds(): string[] {
    const ids = new Set([...this.#membership.members.keys(), ...this.#verdict.members.keys()]);
    return [...ids].filter((id) => this.hasAgent(id));
  }

  hasAgent(id: string): boolean {
    return (this.#membership.members.get(id) ?? this.#verdict.members.get(id))?.role === "agent";
  }

  /** Includes a flapping member that is responding at the moment. */
  isAlive(id: string): boolean {
    return [this.#verdict, this.#membership].some(({ members }) => members.get(id)?.state === "alive");
  }

  forgetAgent(id: string): void {
    this.#membership.members.delete(id);
    forgetMember(this.#verdict, id);
    this.#names.delete(id);
  }

  /** Another server may still speak of one that is no longer in the list, or already of one that is not yet. */
  #known<Frame extends Pick<ClusterMember, "member" | "role">>(frames: readonly Frame[]): Frame[] {
    return frames.filter(({ member, role }) => role === "agent" || this.#verdict.servers.includes(member));
  }

  /** Null while this server has never heard of it. */
  nameOf(key: string): MemberName | null {
    return this.#names.get(key) ?? null;
  }

  introduce(
    peer: Pick<PeerIdentity, "voter" | "nodeId" | "programVersion"> & Partial<PeerIdentity>,
    address?: string,
  ): void {
    this.#names.set(peerKey(peer), {
      nodeId: peer.nodeId,
      version: peer.programVersion,
      kid: peer.kid ?? undefined,
      address,
    });
  }

  hearObservations(from: string, all: readonly ObservationFrame[], now: number): void {
    const frames = this.#known(all);
    for (const observation of frames) {
      const { member, role, programVersion, nodeId, address, kid } = observation;
      const name = role === "agent" ? member : nodeId;
      // Before the observation counts, so that no event names a server by its voter id.
      const known = this.#names.get(member);
      if (name !== undefined && known === undefined)
        this.#names.set(member, { nodeId: name, version: programVersion, address, kid });
      else if (known !== undefined && address !== undefined && this.#isOnlyRelayed(member, observation))
        this.#names.set(member, { ...known, address, kid });
      this.observe({ type: "observation", from, observation }, now);
    }
    this.#note(stepVerdict(this.#verdict, { type: "view", from, observations: frames }, now));
  }

  /** True where the other server hears the member, and this one has no connection with it. */
  #isOnlyRelayed(member: string, { reason }: Observation): boolean {
    return reason === "heard" && this.#membership.members.get(member)?.linked !== true;
  }

  adopt(epoch: Epoch, members: readonly VerdictMemberFrame[], now: number): void {
    this.#note(stepVerdict(this.#verdict, { type: "adopt", epoch, members: this.#known(members) }, now));
  }

  stand(standing: Standing, epoch: Epoch, now: number): void {
    if (this.#verdict.standing === standing && compareEpochs(this.#verdict.fence, epoch) === 0) return;
    this.#note(stepVerdict(this.#verdict, { type: "standing", standing, epoch }, now));
  }

  tickMembership(loopLagMs: number, now: number): void {
    this.observe({ type: "tick", loopLagMs }, now);
  }

  /** Renews this server's own view in the verdict and lets old views of others expire. */
  tickVerdict(now: number): void {
    this.#forgetNames();
    const own = observations(this.#membership, now);
    this.#note(stepVerdict(this.#verdict, { type: "tick", own }, now));
  }

  /** The mass failure that goes on now. */
  massFailure(now: number): MassFailureView | null {
    const { heldSince, members } = this.#membership;
    if (heldSince === null) return null;
    return { ageSeconds: (now - heldSince) / 1000, ...countAgents(members.values()) };
  }

  /** All own views, for the other servers. */
  ownViews(now: number): ObservationFrame[] {
    return observations(this.#membership, now).map((each) => this.#named(each));
  }

  /** The own views that changed since the last call. */
  takeChangedViews(now: number): ObservationFrame[] {
    const members = [...this.#unshared].flatMap((id) => this.#membership.members.get(id) ?? []);
    this.#unshared.clear();
    return members.map((member) => this.#named(observationOf(this.#membership, member, now)));
  }

  /** The members whose verdict changed since the last call. */
  takeChangedVerdicts(): ClusterMember[] {
    const changed = [...this.#changed].flatMap((id) => this.#verdict.members.get(id) ?? []);
    this.#changed.clear();
    return changed;
  }

  /** The newest life that is known of a member. */
  incarnationOf(key: string): Incarnation | null {
    return this.#membership.members.get(key)?.incarnation ?? null;
  }

  verdicts(): ClusterMember[] {
    return [...this.#verdict.members.values()];
  }

  /** How many members there are besides this server. */
  get size(): number {
    return this.#verdict.members.size;
  }

  view(member: ClusterMember, now: number): MemberView {
    const seen = this.#membership.members.get(member.member);
    const heardAt =
      seen === undefined ? Number.NEGATIVE_INFINITY : Math.max(seen.lastHeardAt, seen.relayedAt);
    const { version = "", address, kid } = this.#names.get(member.member) ?? {};
    return {
      id: this.nodeIdOf(member.member),
      role: member.role satisfies NodeRole,
      link: member.state,
      lastSeenSeconds: Number.isFinite(heardAt) ? Math.max(0, now - heardAt) / 1000 : null,
      reason: reasonText[member.reason],
      unreachableFrom: member.state === "alive" ? [] : member.accusers.map((id) => this.nodeIdOf(id)),
      version,
      ...(address === undefined ? {} : { address }),
      ...(kid === undefined ? {} : { kid }),
      ...(livingHost.has(member.reason) && member.state === "down" ? { hostAnswers: true } : {}),
    };
  }

  /** The node id of a peer; its voter id while the node id is not known. */
  nodeIdOf(key: string): string {
    return this.#names.get(key)?.nodeId ?? key;
  }

  /** Drops the names of former members, so that they do not add up. */
  #forgetNames(): void {
    const { members } = this.#membership;
    if (this.#names.size <= 2 * members.size + namesInPassing) return;
    for (const key of this.#names.keys())
      if (key !== this.#self && !members.has(key) && !this.#verdict.members.has(key)) this.#names.delete(key);
  }

  #named(observation: Observation): ObservationFrame {
    const name = this.#names.get(observation.member);
    const address = this.#membership.servers.length > wantedLinks ? name?.address : undefined;
    // Several times faster than a spread, and it runs for every member each second.
    const { member, role, incarnation, homes, state, reason, heardMsAgo, closedMsAgo } = observation;
    return {
      member,
      role,
      incarnation,
      homes,
      state,
      reason,
      // Integers are much faster to encode and parse.
      heardMsAgo: heardMsAgo === null ? null : Math.ceil(heardMsAgo),
      closedMsAgo,
      programVersion: name?.version ?? "",
      nodeId: name?.nodeId,
      address,
      kid: address !== undefined || state !== "alive" ? name?.kid : undefined,
    };
  }

  #note(changes: readonly ClusterMember[]): void {
    for (const { member } of changes) this.#changed.add(member);
  }
}

/** Why a member is down whose host is not: only its program has ended. */
const livingHost: ReadonlySet<ClusterMember["reason"]> = new Set(["close", "refused"]);

const reasonText: Readonly<Record<ClusterMember["reason"], string>> = {
  heard: "The node is responding.",
  relayed: "Another server confirmed that the node is alive.",
  silence: "heartbeats stopped",
  close: "connection closed by the host",
  refused: "connection refused by the host",
  leave: "RingRift Health was stopped on this node.",
  other: "unrecognized reason reported by a newer server",
  flapping: "The node's connection is flapping. It remains suspect until it stays connected for 60 s.",
};
