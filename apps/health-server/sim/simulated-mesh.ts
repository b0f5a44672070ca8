import { meshStatus } from "@ringrift/cluster-state/test-kit";
import { applyProposal } from "@ringrift/decisions/internal";
import type { AgreedView, MeshEvent, MeshStatus } from "@ringrift/mesh";
import type { ServerMesh } from "@ringrift/mesh/internal";
import {
  type AgentAnswer,
  type AgentQuestion,
  type HistoryMessage,
  type NodeReport,
  RingRiftError,
} from "@ringrift/protocol";
import { type Departures, leaderViewSchema, type NodeTable } from "@ringrift/protocol/internal";
import { type Disconnection, SimulatedMembers } from "./simulated-members.ts";
import { stubMesh } from "./stub-mesh.ts";
import { after, now, sleep } from "./virtual-clock.ts";

const requestSeconds = 0.02;
/** Agents reach a server that has started within this time. */
const reconnectSeconds = 2;

export interface MeshAgent {
  readonly id: string;
  report(): NodeReport;
  /** All events that it has recorded, if any. */
  events?(): HistoryMessage | undefined;
  respond(request: AgentQuestion): Promise<AgentAnswer>;
}

/** One run of a server. */
interface Peer {
  readonly id: string;
  readonly listeners: Set<(event: MeshEvent) => void>;
  /** Sent to the other servers, but not delivered yet. */
  readonly inFlight: (() => void)[];
  hasAgents: boolean;
  table?: NodeTable;
}

/** The whole mesh: membership, replication and requests to agents. The caller decides who leads. */
export class SimulatedMesh {
  /** Called when a leader has stepped down in favor of another server. */
  onHandover: (from: string, to: string) => void = () => undefined;
  readonly #serverIds: readonly string[];
  readonly #lagSeconds: number;
  readonly #peers = new Set<Peer>();
  readonly #agents = new Map<string, MeshAgent>();
  readonly #members = new SimulatedMembers((event) => this.#fromAgents(event));
  #leader: Peer | null = null;
  #term = 0;
  #agreed: AgreedView = { value: "", stamp: "0.0", confirmed: true };
  #changes = 0;

  /** @param lagSeconds The replication delay. A server that crashes loses what it sent in this time. */
  constructor(serverIds: readonly string[], lagSeconds: number) {
    this.#serverIds = serverIds;
    this.#lagSeconds = lagSeconds;
  }

  get leaderId(): string | null {
    return this.#leader?.id ?? null;
  }

  elect(leaderId: string | null): void {
    const previous = this.leaderId;
    this.#leader = [...this.#peers].find(({ id }) => id === leaderId) ?? null;
    if (leaderId !== null) this.#term += 1;
    this.#agreed = { ...this.#agreed, confirmed: leaderId !== null };
    for (const peer of this.#peers) {
      emit(peer, { type: "leader", leaderId, previous, term: this.#term });
      emit(peer, { type: "agreed", agreed: this.#agreed });
    }
  }

  disconnectServer(id: string, how: Disconnection): void {
    for (const peer of this.#peers) {
      if (peer.id !== id) continue;
      for (const deliver of peer.inFlight.splice(0)) if (how === "left") deliver();
      this.#peers.delete(peer);
    }
    this.#members.disconnect(id, how);
    if (this.leaderId === id) this.elect(null);
  }

  connectAgent(agent: MeshAgent): void {
    this.#agents.set(agent.id, agent);
    this.#members.connect(agent.id, "agent");
    this.#fromAgents({ type: "connected", nodeId: agent.id, role: "agent" });
    after(requestSeconds, () => this.report(agent));
  }

  disconnectAgent(id: string, how: Disconnection): void {
    if (this.#agents.delete(id)) this.#members.disconnect(id, how);
  }

  report(agent: MeshAgent): void {
    if (!this.#agents.has(agent.id) || ![...this.#peers].some(({ hasAgents }) => hasAgents)) return;
    this.#fromAgents({ type: "report", nodeId: agent.id, report: agent.report() });
    const message = agent.events?.();
    if (message) this.#fromAgents({ type: "history", nodeId: agent.id, role: "agent", message });
  }

  /** The mesh of a server that is starting. */
  endpoint(id: string): ServerMesh {
    const peer: Peer = { id, listeners: new Set(), inFlight: [], hasAgents: false };
    const servers = this.#serverIds.map((voter) => ({ voter, url: `ws://${voter}.invalid/mesh` }));
    return stubMesh({
      start: async () => this.#join(peer),
      stop: async () => void (this.#peers.has(peer) && this.disconnectServer(id, "left")),
      status: () => this.#status(peer),
      servers: () => servers,
      onEvent: (listener) => {
        peer.listeners.add(listener);
        return () => void peer.listeners.delete(listener);
      },
      syncNodes: (table) => {
        peer.table = table;
      },
      assertLeader: () => assert(this.#leader === peer, "NOT_LEADER"),
      succession: () => {
        const peers = [...this.#peers].flatMap((other) => (other === peer ? [] : other.id));
        const votesNeeded = Math.floor(servers.length / 2) + 1;
        return { peers, eligible: peers, votesNeeded, isParticipating: this.#leader !== null };
      },
      yieldTo: (successor) => {
        if (this.#leader !== peer) return;
        for (const deliver of peer.inFlight.splice(0)) deliver();
        this.elect(null);
        this.onHandover(id, successor);
      },
      publishView: (view) => {
        if (this.#leader === peer && this.#peers.size > 1)
          this.#send(peer, { type: "view", view: leaderViewSchema.parse(view) });
      },
      sendReport: (report) => this.#send(peer, { type: "report", nodeId: id, report }),
      sendHistory: (message, to) =>
        this.#send(peer, { type: "history", nodeId: id, role: "server", message }, to),
      propose: async (proposal) => this.#propose(peer, proposal),
      forgetNodes: async (departures) => this.#forget(peer, departures),
      ask: (agent, request) => this.#request(peer, agent, request),
    });
  }

  #join(peer: Peer): void {
    const others = [...this.#peers];
    this.#members.connect(peer.id, "server");
    this.#peers.add(peer);
    emit(peer, { type: "agreed", agreed: this.#agreed });
    const { leaderId } = this;
    if (leaderId !== null) emit(peer, { type: "leader", leaderId, previous: null, term: this.#term });
    for (const other of others) {
      syncNodeList(other, peer);
      emit(peer, { type: "connected", nodeId: other.id, role: "server" });
      emit(other, { type: "connected", nodeId: peer.id, role: "server" });
    }
    after(reconnectSeconds, () => {
      if (!this.#peers.has(peer)) return;
      if (others.length === 0) this.#members.dropDisconnected();
      peer.hasAgents = true;
      for (const member of this.#members.views()) emit(peer, { type: "member", member, previous: null });
      for (const [nodeId, agent] of this.#agents)
        emit(peer, { type: "report", nodeId, report: agent.report() });
    });
  }

  #status(peer: Peer): MeshStatus {
    const voters = this.#serverIds.map((id) => ({ id, reachable: this.#members.isAlive(id) }));
    const [have, need] = [this.#peers.size, Math.floor(voters.length / 2) + 1];
    return meshStatus({
      leaderId: this.leaderId,
      isLeader: this.#leader === peer,
      term: this.#term,
      epoch: `0.${this.#term}`,
      quorum: { configured: true, held: have >= need, have, need, voters },
      agreed: this.#agreed,
      massFailure: peer.hasAgents ? this.#members.massFailure() : null,
      members: this.#members.views().filter(({ role }) => peer.hasAgents || role === "server"),
    });
  }

  #fromAgents(event: MeshEvent): void {
    for (const peer of this.#peers) if (peer.hasAgents) emit(peer, event);
  }

  #send(from: Peer, event: MeshEvent, to: string | null = null): void {
    if (!this.#peers.has(from) || this.#peers.size === 1) return;
    from.inFlight.push(() => {
      for (const peer of this.#peers) if (peer !== from && (to ?? peer.id) === peer.id) emit(peer, event);
    });
    after(this.#lagSeconds, () => from.inFlight.shift()?.());
  }

  #propose(from: Peer, proposal: string): AgreedView {
    assert(this.#leader !== null && this.#peers.has(from), "NO_LEADER");
    const value = applyProposal(this.#agreed.value, proposal);
    this.#changes += 1;
    this.#agreed = { value, stamp: `${this.#term}.${this.#changes}`, confirmed: true };
    for (const peer of this.#peers) emit(peer, { type: "agreed", agreed: this.#agreed });
    return this.#agreed;
  }

  #forget(from: Peer, departures: Departures): void {
    assert(this.#leader !== null && this.#peers.has(from), "NO_LEADER");
    const ids = [...departures.keys()].filter((id) => !this.#members.isAlive(id));
    for (const id of ids) this.#members.forget(id);
    const revision = { origin: "", number: Math.round(now() * 1000) };
    for (const peer of this.#peers)
      peer.table?.remove(ids, revision, peer === this.#leader ? departures : undefined);
  }

  async #request(from: Peer, id: string, request: AgentQuestion): Promise<AgentAnswer> {
    const agent = this.#agents.get(id);
    assert(agent !== undefined && from.hasAgents && this.#peers.has(from), "NOT_CONNECTED");
    const response = await agent.respond(request);
    await sleep(requestSeconds);
    assert(this.#agents.get(id) === agent, "NO_ANSWER");
    return response;
  }
}

function syncNodeList({ table: from }: Peer, { table: to }: Peer): void {
  if (from === undefined || to === undefined || from.revision().number <= to.revision().number) return;
  to.remove(
    to.ids().filter((id) => !from.has(id)),
    from.revision(),
  );
}

function emit({ listeners }: Peer, event: MeshEvent): void {
  for (const listener of listeners) listener(event);
}

function assert(holds: boolean, code: string): asserts holds {
  if (!holds) throw new RingRiftError(`The mesh refused the operation: ${code}.`, { code });
}
