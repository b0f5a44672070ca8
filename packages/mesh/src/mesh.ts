import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import type { ElectionTiming } from "@ringrift/consensus";
import type { ElectorKind } from "@ringrift/consensus/internal";
import type { Credentials, Keyring, ServerAddress } from "@ringrift/mesh-link";
import type { LinkView, MeshLog, MeshTls, RefusedPeer } from "@ringrift/mesh-link/internal";
import type {
  AgentAnswer,
  AgentQuestion,
  Fault,
  GateFrame,
  HealthCheckResult,
  HistoryMessage,
  LeaderView,
  LinkState,
  NodeReport,
  NodeRole,
  ServerClock,
  StatusLeadership,
  StatusMassFailure,
  StatusMember,
  StatusProof,
  StatusRetirement,
} from "@ringrift/protocol";
import type {
  AuditMessage,
  Departures,
  JobQuery,
  JobReply,
  NodeTable,
  UsageMessage,
} from "@ringrift/protocol/internal";
import type { AgreedView } from "./agreed.ts";
import type { Elector, ElectorView } from "./elector.ts";

/** What one node needs to know to take part. */
export interface MeshOptions {
  /** Peers of another cluster are refused. */
  readonly clusterId: string;
  /** Unique in the cluster; a second live process with the same one is refused. */
  readonly nodeId: string;
  readonly role: NodeRole;
  /** The program's version, shown to the others. */
  readonly version: string;
  /**
   * Where to ask for the list of servers. Servers that have none yet begin a cluster with this one,
   * and with a custom elector it is the list. With etcd, a server registers its own entry.
   */
  readonly servers: readonly ServerAddress[];
  /** A server's own voter id, null for an agent. One that no list names waits to be added. */
  readonly self: string | null;
  /** Directory of a server's vote, and of the list that an agent has learnt; made when missing. */
  readonly dataDir: string;
  /** The server stays out of elections, and retries, while this throws. For a `self` that depends on stored files. */
  readonly confirmSelf?: () => void;
  /** Null, and no TLS either: only peers on this machine are accepted. */
  readonly keyring: Keyring | null;
  /**
   * Mutual TLS: peers are who their certificates say.
   *
   * Each certificate names one node as `URI:ringrift://CLUSTER/ROLE/NODE`. That of a server must also have
   * its voter id as node id, or its host as a DNS name or address.
   */
  readonly tls?: MeshTls | null;
  /** TLS without client certificates: the CA certificates (PEM) that servers are verified against. */
  readonly ca?: string | null;
  /** Milliseconds between an agent's heartbeats, 50-60,000, the same on all nodes of a cluster. */
  readonly heartbeatIntervalMs: number;
  /**
   * Times of the election over the mesh, the same on every server. The default suits one local
   * network.
   */
  readonly electionTiming?: ElectionTiming;
  /**
   * How a server chooses the leader. By default the servers vote over the mesh.
   *
   * With another elector, no frame of the mesh can make a leader.
   */
  readonly elector?: Elector;
  /**
   * Gives the agreed value that follows from a proposal. Only the leader calls it, with the newest
   * value, and it must depend on nothing else. A RingRiftError that it throws refuses the proposal
   * and reaches the proposer. Without this function every proposal is refused.
   */
  readonly applyProposal?: (value: string, proposal: string) => string;
  /**
   * For a server that comes to a cluster which began without its value: the proposals that add to
   * the agreed value what only its own had. Without this function, servers that began without it replace it.
   */
  readonly missingProposals?: (own: string, agreed: string) => readonly string[];
  /**
   * Age of the leader view that this server saved in its previous run; Infinity if it saved none. With this option, a server
   * leaves an election to those that have a newer view.
   */
  readonly savedViewAgeMs?: number;
  /** This node's whole report, sent on each connect to a server. */
  readonly fullReport?: () => NodeReport;
  /**
   * Carries out a server's question on an agent. A RingRiftError that it throws reaches the server.
   * The answer may have `maxAnswerBytes` of JSON. Without this function every question is refused.
   */
  readonly answerQuestion?: (question: AgentQuestion) => Promise<AgentAnswer>;
  /**
   * Called whenever an agent wakes up for its connections, at least 4 times a second, with its
   * delay in milliseconds. Regular work costs less here than with timers of its own.
   */
  readonly onWake?: (lagMs: number) => void;
  readonly log: MeshLog;
}

/** One member as this node knows it. */
export type MemberView = Omit<StatusMember, "accusers"> & {
  /** Servers: where an agent's connection came from last. */
  readonly address?: string | undefined;
};
/** What a node signs with now. */
export type MeshProof = StatusProof;
/** Many agents turned suspect together, so this server does not call them down yet. */
export type MassFailureView = StatusMassFailure;
/** How much of the recent time had a leader. */
export type LeadershipView = StatusLeadership;

/**
 * Whether the reporting server reaches a majority of the voters. `held` is always `have >= need`.
 * During an election there is a quorum and no leader.
 */
export interface MeshQuorum {
  /** True once the voters are known. */
  readonly configured: boolean;
  /** True exactly while `have >= need`; false when no voters are configured. */
  readonly held: boolean;
  /**
   * Voters that the reporting server heard within three heartbeats, itself included. 0 when no
   * server reports. With etcd: 1 while it answers.
   */
  readonly have: number;
  /** Majority of the configured voters. With etcd: 1. */
  readonly need: number;
  readonly voters: readonly { readonly id: string; readonly reachable: boolean }[];
}

/** A server of the list, or one that runs beside it, as this server sees it. */
interface ServerView {
  readonly voter: string;
  /** Its node id; null while this server has never heard of it. */
  readonly name: string | null;
  /** Null for one that is in no list. */
  readonly url: string | null;
  /** Of its program; null while not known. */
  readonly version: string | null;
  readonly isSelf: boolean;
  /** Whether the list of servers names it. */
  readonly isListed: boolean;
  /** `learning`: it has no vote yet. `waiting`: it runs, and is not in the list. */
  readonly state: "leader" | "voting" | "learning" | "waiting" | "differs" | "unreachable";
  /** How it differs from the others, as a clause with its name as subject, and what to change. */
  readonly problem: { readonly summary: string; readonly action: string } | null;
}

/** To add a server, to remove one, or both. `reset` begins anew, with this server alone. */
export type ServersChange =
  | {
      /** The `ws://` or `wss://` address of a server that runs. */
      readonly add?: string | undefined;
      /** Node id, voter id or address of a server of the list. */
      readonly remove?: string | undefined;
    }
  | "reset";

export interface MeshStatus {
  /** Node id of the leader; null when none is known. */
  readonly leaderId: string | null;
  readonly isLeader: boolean;
  readonly term: number;
  /** Fencing token of privileged acts, `generation.term`: it never falls. */
  readonly epoch: string;
  readonly quorum: MeshQuorum;
  /**
   * How leaders are chosen; on servers also its state in a sentence. Agents: null before the first
   * status of a server.
   */
  readonly elector:
    | ({ readonly kind: ElectorKind } & Pick<
        ElectorView,
        "detail" | "cannotSave" | "damagedFiles" | "etcd" | "waiting"
      >)
    | null;
  /**
   * Agents: age of the newest status of a server, null before the first. Servers: 0.
   *
   * An agent whose newest status is older than 5 s shows no leader and no quorum.
   */
  readonly statusAgeSeconds: number | null;
  /** Leader: age of the majority's newest acknowledgement. Others: null. */
  readonly leaseAgeMs: number | null;
  /** What the servers agreed on. Agents do not get it: null. */
  readonly agreed: AgreedView | null;
  /**
   * Agents: the leader's last answer to whether the pipeline may run, with its age. Null before the
   * first one, and on servers.
   */
  readonly gate: GateFrame | null;
  /** How much of the last hour had a leader, as far as this node knew. */
  readonly leadership: LeadershipView;
  /** Servers: the mass failure that goes on now. Null: none, and on agents. */
  readonly massFailure: MassFailureView | null;
  /** How this node proves itself. */
  readonly proof: MeshProof;
  readonly members: readonly MemberView[];
  /** Refused peers by reason, since the start. */
  readonly refused: Readonly<Record<string, number>>;
  /** The newest of them first, at most 20. */
  readonly refusedPeers: readonly RefusedPeer[];
  /** Servers: those of the list that run and refuse this one, with what people call them. */
  readonly refusingServers?: readonly { readonly voter: string; readonly name: string }[];
  /** Servers: those of the list in its order, then those beside it. This server is among them. */
  readonly servers?: readonly ServerView[];
  /** Frames dropped by what they were, since the start. */
  readonly dropped: Readonly<Record<string, number>>;
  readonly links: readonly LinkView[];
  /** Settings in which linked nodes differ and should not, each in a sentence; at most 20. */
  readonly warnings: readonly string[];
}

/** Why a node that runs has no connection. */
interface NodeRefusal {
  readonly nodeId: string;
  /** Where the claim to be this node came from; null where it is proven. */
  readonly address: string | null;
  readonly fault: Fault;
  /** A node that goes on has been refused again by then. */
  readonly lastsSeconds: number;
}

export type MeshEvent =
  | { readonly type: "member"; readonly member: MemberView; readonly previous: LinkState | null }
  | {
      readonly type: "leader";
      readonly leaderId: string | null;
      readonly previous: string | null;
      readonly term: number;
    }
  | { readonly type: "quorum"; readonly held: boolean; readonly have: number; readonly need: number }
  /** A mass failure has begun or ended. */
  | {
      readonly type: "mass_failure";
      readonly failure: MassFailureView | null;
      readonly previous: MassFailureView | null;
    }
  /**
   * The agreed value has changed, or whether it is confirmed. Also sent at the start when there is
   * a value.
   */
  | { readonly type: "agreed"; readonly agreed: AgreedView }
  /** The list of servers has changed. */
  | { readonly type: "servers"; readonly servers: readonly ServerAddress[] }
  | { readonly type: "report"; readonly nodeId: string; readonly report: NodeReport }
  /** A link with another node is open: a good moment to compare what both know. */
  | { readonly type: "connected"; readonly nodeId: string; readonly role: NodeRole }
  /** On a server: a node runs, and cannot connect. */
  | { readonly type: "refused"; readonly refusal: NodeRefusal }
  /** On a server: an address was refused unheard, since so many of its connections were. */
  | { readonly type: "blocked"; readonly address: string }
  /** Another node says something about events. */
  | {
      readonly type: "history";
      readonly nodeId: string;
      readonly role: NodeRole;
      readonly message: HistoryMessage;
    }
  /** On a server: a message about the audit log. */
  | {
      readonly type: "audit";
      readonly nodeId: string;
      readonly role: NodeRole;
      readonly message: AuditMessage;
    }
  /** On a server: a message about the usage ledger. */
  | { readonly type: "usage"; readonly nodeId: string; readonly message: UsageMessage }
  /** On a server: an agent requests a Slurm job. Call `respond` once. */
  | {
      readonly type: "job_query";
      readonly nodeId: string;
      readonly query: JobQuery;
      readonly respond: (reply: JobReply) => void;
    }
  /** On a server: the leader, which is another one, decided this. */
  | { readonly type: "view"; readonly view: LeaderView }
  /** On an agent: the pipeline may run again, or may no more. */
  | { readonly type: "gate"; readonly gate: GateFrame }
  /** On an agent: an operator retired this node, or put it back into use (null). */
  | { readonly type: "retired"; readonly retired: StatusRetirement | null }
  /**
   * On an agent: an operator orders it to accept the parts of its host. The same order may come
   * again.
   */
  | { readonly type: "accept"; readonly order: string }
  /**
   * On an agent: servers get only a part of these facts and checks, since a frame holds no more.
   * Empty once all fit.
   */
  | { readonly type: "report_cut"; readonly names: readonly string[] };

/** One node's part in the mesh. */
export interface Mesh {
  /** Reads the vote, then connects. @throws MeshError when a file is unreadable or corrupt. */
  start(): Promise<void>;
  /**
   * Takes over a WebSocket upgrade of the HTTP server. Only a running server accepts one.
   *
   * With mutual TLS, let the HTTP server ask for certificates without requiring them (`requestCert: true,
   * rejectUnauthorized: false`). The mesh checks them. A refused peer learns only that it was refused.
   */
  handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void;
  status(): MeshStatus;
  /** The list of servers, with the addresses at which this node reaches them. */
  servers(): readonly ServerAddress[];
  /**
   * Changes the list of servers, on any server. Resolves once a majority of the new list has it.
   *
   * @throws RingRiftError, as a rejection. Nothing was changed: `NO_LEADER`, `BAD_SERVERS`,
   *   `SERVER_UNKNOWN`, `SERVER_NOT_READY` (the new one does not answer, or differs),
   *   `SERVERS_FIXED` (a custom elector), `SERVERS_UNSAFE` (no majority would be
   *   left; a reset beside a leader), `SERVERS_BUSY`, `NOT_A_SERVER`. Outcome unknown, look again:
   *   `NOT_AGREED`, after 25 s at the latest.
   */
  changeServers(change: ServersChange): Promise<void>;
  /** How the connections with the servers do. */
  healthCheck(): HealthCheckResult;
  /** An agent's clock beside those of the servers it has a link to; of a server: none. */
  serverClocks(): readonly ServerClock[];
  /**
   * Sends what changed since the last report to every connected server. A server that connects
   * later gets a full report.
   */
  sendReport(delta: NodeReport): void;
  /** Sends a message about events to one connected node. Null: to every connected server. */
  sendHistory(message: HistoryMessage, to: string | null): void;
  /**
   * Sends an audit message to a server. Without `to`, a server sends it to all others, and an agent to any one.
   * Returns the recipients, which exclude disconnected servers.
   */
  sendAudit(message: AuditMessage, to?: string): readonly string[];
  /**
   * Sends the leader's decision to the other servers, and the gate to the agents. A server that
   * connects later gets the last one. Does nothing on a server that does not lead.
   */
  publishView(view: LeaderView): void;
  /**
   * Sends each agent of this server whether its node is retired, also when it connects later. Does
   * nothing on an agent.
   */
  publishRetired(retired: ReadonlyMap<string, StatusRetirement>): void;
  /**
   * Sends each agent of this server its open order to accept its parts, also when it connects
   * later. Does nothing on an agent.
   */
  publishAccepts(orders: ReadonlyMap<string, string>): void;
  /**
   * Calls `listener` with every later event, until the returned function is called. Errors of a
   * listener are logged.
   */
  onEvent(listener: (event: MeshEvent) => void): () => void;
  /**
   * Proposes a change of the agreed value, on any server. The leader applies it to the newest
   * value. Resolves to the result once that outlives the leader.
   *
   * A proposal has at most 8 Ki characters. A server makes 10 a second, and 16 of them may wait at once.
   *
   * @throws RingRiftError, as a rejection. Nothing was changed: `NO_LEADER`, `PROPOSALS_FULL`,
   *   `NO_PROPOSALS`, `NOT_A_SERVER`, `AGREED_MOVED`, `AGREED_TOO_LONG`, `BAD_AGREED_VALUE`,
   *   `PROPOSAL_REFUSED`, and the code of what `applyProposal` threw. Outcome unknown, look again:
   *   `NOT_AGREED`, after 5 s at the latest.
   */
  propose(proposal: string): Promise<AgreedView>;
  /** Keeps a server's node table consistent with those of the other servers. Call it before `start`. */
  syncNodes(table: NodeTable): void;
  /**
   * Removes agents from the tables given to `syncNodes` on all servers, except for agents that are responding. Resolves
   * once a quorum has removed them.
   *
   * @throws RingRiftError, as a rejection. Nothing was changed: `NO_LEADER`, `NOT_A_SERVER`.
   *   Outcome unknown: `NOT_AGREED`, after 4 s.
   */
  forgetNodes(departures: Departures): Promise<void>;
  /**
   * Asks an agent that has a connection to this server.
   *
   * A server asks 50 questions a second. 16 may be open to one agent, and 256 in all. Questions and
   * answers wait behind all other frames.
   *
   * @throws RingRiftError, as a rejection. Nothing was done: `NOT_CONNECTED`, `AGENT_TOO_OLD`,
   *   `QUESTIONS_FULL`, `AGENT_BUSY`, `NOT_A_SERVER`, and the code of what the agent's
   *   `answerQuestion` threw. Outcome unknown: `NO_ANSWER`, when the connection breaks, and after
   *   10 s at the latest.
   */
  ask(agent: string, question: AgentQuestion): Promise<AgentAnswer>;
  /** On an agent: reads a Slurm job through a server. Never rejects, and settles within 60 s. */
  queryJob?(query: JobQuery): Promise<JobReply>;
  /**
   * Call this right before a privileged act. @throws MeshError `NOT_LEADER` unless this node holds
   * the lease.
   */
  assertLeader(): void;
  /**
   * True on a server that stood still and has not heard the others since, for 30 s at most. What it
   * knows may be wrong then, so tell nobody of it.
   */
  isWaking(): boolean;
  /**
   * Takes new keys and a new certificate for later handshakes. A server closes the links whose key or CA was removed.
   *
   * A peer that was refused tries again within 2 s.
   *
   * @throws MeshError `BAD_MESH_OPTIONS` when they do not fit this node; then nothing is changed
   */
  reload(credentials: Credentials): void;
  /** Hands leadership over, sends `leave`, closes every link and timer. Safe to call twice. */
  stop(): Promise<void>;
}
