import { z } from "zod";
import { linkStates, nodeRoles } from "../health/health.ts";
import type { Shape } from "../shape.ts";
import { agentAnswerSchema, agentQuestionSchema } from "./agent-question.ts";
import { auditMessageSchema } from "./audit-message.ts";
import { historyMessageSchema } from "./history-message.ts";
import { jobQuerySchema, jobReplySchema } from "./job-query.ts";
import { gateDecisionSchema } from "./leader-view.ts";
import { nodeReportSchema } from "./node-report.ts";
import { nodeListRevisionSchema } from "./node-table.ts";
import { packedReportSchema } from "./packed-readings.ts";
import { reportUpdateSchema } from "./report-update.ts";
import { usageMessageSchema } from "./usage-message.ts";

/** Newest version of the mesh's frames that this code speaks; the hello names it. */
export const frameVersion = 8;
/** The oldest version that it speaks, that of 0.4.0. Two peers use the newest one that both speak. */
export const oldestFrameVersion = 8;
/** Longest message, in bytes, and longest frame that is sent as text. */
export const maxFrameBytes = 256 * 1024;
/** Longest answer of an agent, in bytes of JSON: the rest of its frame needs fewer than 100. */
export const maxAnswerBytes = maxFrameBytes - 100;
/** Deepest nesting of objects and arrays in one frame. */
export const maxFrameDepth = 32;
/** Most members in one frame; a longer list goes out in several. */
export const maxMembersPerFrame = 500;

/** Longest value that the servers agree on, in UTF-16 units. A frame holds it even escaped. */
export const maxAgreedLength = 32 * 1024;
/** Longest proposal to change it, in UTF-16 units. */
export const maxProposalLength = 8 * 1024;

const nodeId = z.string().regex(/^[\w.:@[\]-]{1,128}$/);
const nodeIds = z.array(nodeId).max(7);
const short = z.string().max(200);
const count = z.int().min(0);
const atLeastZero = z.number().min(0);
const mac = z
  .string()
  .regex(/^[0-9a-f]{64}$/)
  .nullable();
const incarnation = z.object({ boot: count, counter: count });
const majority = z.object({ have: count, need: count });
const epoch = z.string().regex(/^\d{1,16}\.\d{1,16}$/);
const milliseconds = z.number().min(0).max(1e9);

const timing = z.object({
  /** Between two heartbeats of a node. */
  heartbeatMs: milliseconds,
  /** Of a server that votes over the mesh; null of others. */
  election: z
    .object({
      /** Between two heartbeats of a leader. */
      heartbeatMs: milliseconds,
      /** A follower campaigns after a random silence between these two. */
      electionTimeoutMinMs: milliseconds,
      electionTimeoutMaxMs: milliseconds,
      /** How long a leader may act after it sent a heartbeat that a majority acknowledged. */
      leaseMs: milliseconds,
    })
    .nullable(),
});
/** The times by which a node judges others; nodes that differ in them misjudge one another. */
export interface PeerTiming extends Shape<typeof timing> {}

const identity = z.object({
  /** Newest version of frames that this side speaks. */
  version: count,
  /** Oldest version that it still speaks. */
  oldestVersion: count,
  clusterId: short,
  role: z.enum(nodeRoles),
  nodeId,
  /** UUID of the process. */
  instance: z.string().regex(/^[0-9a-f-]{36}$/),
  /** A server's voter id; null for an agent. */
  voter: nodeId.nullable(),
  /** Digest of the voter list; servers that differ in it cannot form one quorum. */
  votersDigest: short,
  /** The number of this start, which is higher than those of all starts of the node before. */
  boot: count,
  programVersion: short,
  timing,
  /** 32 random bytes in hex, fresh for each link. */
  nonce: z.string().regex(/^[0-9a-f]{64}$/),
  /** The key that this side signs with; null without one. */
  kid: short.nullable(),
});
/** Who one side of a link says it is; with a key its proof covers every field. */
export interface PeerIdentity extends Shape<typeof identity> {}

const member = z.object({
  id: nodeId,
  role: z.enum(nodeRoles),
  link: z.enum(linkStates),
  lastSeenMs: atLeastZero.nullable(),
  reason: short,
  accusers: nodeIds,
  version: short,
});
/** One member as the sender has it; an age instead of an instant, since clocks differ. */
export interface MemberFrame extends Shape<typeof member> {}

const memberReason = z.union([
  z.enum(["heard", "relayed", "silence", "close", "refused", "leave", "flapping", "other"]),
  // What only a newer server knows is no reason to end the link.
  z
    .string()
    .max(40)
    .transform(() => "other" as const),
]);
const judgedMember = { member: nodeId, role: z.enum(nodeRoles), incarnation };

const observation = z.object({
  ...judgedMember,
  /** Servers that it dials. */
  homes: nodeIds,
  state: z.enum(linkStates),
  reason: memberReason,
  /** Null when the reporting server never heard the member itself. */
  heardMsAgo: atLeastZero.nullable(),
  /** Age of an abnormal close, after which the member has not connected again; null for none. */
  closedMsAgo: atLeastZero.nullable(),
  /** From the handshake of the agent's own link, so that the other servers know its version too. */
  programVersion: short,
  /** So that who never had a link to the member can name it too; absent while not known. */
  nodeId: nodeId.optional(),
  /** Where an agent's connection came from. Only among so many servers that it does not connect to all. */
  address: short.optional(),
  /** The key that an agent connected with. Sent like `address`, and also while the agent is not alive. */
  kid: short.optional(),
});
/** What one server sees of a member, for the other servers. */
export interface ObservationFrame extends Shape<typeof observation> {}

const verdictMember = z.object({
  ...judgedMember,
  state: z.enum(linkStates),
  reason: memberReason,
  /** Servers that see this state too. */
  accusers: nodeIds,
});
export interface VerdictMemberFrame extends Shape<typeof verdictMember> {}

const agreedStamp = z.object({ term: count, version: count });
/** When a value was written: in which leader's term, and as which of all writes. */
export interface AgreedStamp extends Shape<typeof agreedStamp> {}

const agreedCopy = agreedStamp.extend({ value: z.string().max(maxAgreedLength) });
/** One voter's copy of the value that the voters agree on. */
export interface AgreedCopy extends Shape<typeof agreedCopy> {}

const serverEntry = z.object({
  voter: nodeId,
  url: z
    .string()
    .max(400)
    .refine((url) => /^wss?:\/\/[^#]+$/.test(url) && URL.canParse(url)),
});
const serverEntries = z.array(serverEntry).min(1).max(7);

export const serverListSchema = z.object({
  /** Tells clusters apart: the first leader and its term. Empty while it is only a start command. */
  origin: short,
  /** The term in which the cluster began without any decision; 0 where it took some over. */
  born: count,
  /** Of the last leader that wrote it. */
  term: count,
  /** Rises with each change. */
  version: count,
  servers: serverEntries,
  /** Voters whose address an operator has changed, so that the one in start commands is old. */
  moved: nodeIds.optional(),
  /** An operator has changed it, so it no longer follows the start commands. */
  isOrdered: z.boolean().optional(),
  /** An operator has begun this cluster anew. */
  isReset: z.boolean().optional(),
});
/** The list of servers, as they agree on it. */
export interface ServerList extends Shape<typeof serverListSchema> {}

const backend = z.enum(["builtin", "etcd"]);
/** From etcd, the copy's version is the key's revision and its term is 0. */
export const clusterStateSchema = z.object({ from: backend, list: serverListSchema, copy: agreedCopy });

/** The sender's list. Only a voter of the consensus library can have none. */
const listed = { list: serverListSchema.optional() };
const stamp = agreedStamp.optional();
const copy = agreedCopy.optional();
const vote = { ...listed, term: count, granted: z.boolean() };
const heartbeat = { ...listed, term: count, sentAt: z.number() };

const electionMessageSchema = z.discriminatedUnion("type", [
  /** Would you vote for me in `term`? Changes nothing at the receiver. */
  z.object({ type: z.literal("pre_vote"), ...listed, term: count }),
  /** `voterTerm` and `copy` are the answering voter's own, for a voter that lost its disk. */
  z.object({ type: z.literal("pre_vote_reply"), ...vote, voterTerm: count, copy }),
  /** `transfer`: the leader itself asked for this election, so a voter need not refuse it. */
  z.object({ type: z.literal("vote"), ...listed, term: count, transfer: z.boolean(), stamp }),
  /** `quietMs`: time since this voter acknowledged a leader. `copy`: where it is newer. */
  z.object({ type: z.literal("vote_reply"), ...vote, quietMs: atLeastZero, copy }),
  /**
   * The leader's heartbeat. `sentAt` is on its own clock, `agreed` is what a majority holds.
   * `invites`: the receiver is about to be added to the list.
   */
  z.object({ type: z.literal("lead"), ...heartbeat, copy, agreed: stamp, invites: z.boolean().optional() }),
  /** A higher `term` than the leader's deposes it. `stamp` is what the voter has on disk. */
  z.object({ type: z.literal("lead_reply"), ...heartbeat, stamp }),
  /** From a leader that is leaving to the voter that should follow it. `isFree`: no lease runs any more. */
  z.object({ type: z.literal("timeout_now"), ...listed, term: count, isFree: z.boolean().optional() }),
]);
/** Raft's election without its log. Stamps and copies are absent while nothing is agreed. */
export type ElectionMessage = Shape<typeof electionMessageSchema>;

const gate = gateDecisionSchema.extend({ ageMs: atLeastZero });
/** Whether the pipeline may run, as servers pass the leader's decision on to agents. */
export interface GateFrame extends Shape<typeof gate> {}

const sentError = z.object({
  ok: z.literal(false),
  code: z.string().regex(/^[A-Z][A-Z0-9_]{0,63}$/),
  message: z.string().max(500),
  nextStep: z.string().max(500).nullable(),
});
/** An error of one node as another one gets it. */
export interface SentError extends Shape<typeof sentError> {}

const proposed = z.object({ type: z.literal("proposed"), id: count });
const answer = z.object({ type: z.literal("answer"), id: count });

/** Every frame of the mesh. The first five make a link, and the others follow on it. */
export const frameSchemas = {
  /** First frame of the side that dials. */
  hello: z.object({ type: z.literal("hello"), ...identity.shape }),
  /** Answer of the other side. `mac` is HMAC-SHA-256 in hex, or null without a key. */
  challenge: z.object({ type: z.literal("challenge"), ...identity.shape, mac }),
  proof: z.object({ type: z.literal("proof"), mac }),
  welcome: z.object({ type: z.literal("welcome") }),
  /** `nodeId`: the server that refuses, to a server that has another list. */
  refused: z.object({ type: z.literal("refused"), nodeId: nodeId.optional() }),
  heartbeat: z.object({
    type: z.literal("heartbeat"),
    /** Rises by one per heartbeat on one link. */
    seq: count,
    incarnation,
    /** How late the sender's event loop ran at most since the last heartbeat. */
    loopLagMs: atLeastZero,
    epoch,
    leaderId: nodeId.nullable(),
    /** Of a server: voters that it reaches, itself included, and how many make a majority. */
    quorum: majority.optional(),
  }),
  /** The status that a server sends to its agents. */
  status: z.object({
    type: z.literal("status"),
    /** Node id. */
    leaderId: nodeId.nullable(),
    leaderVoter: nodeId.nullable(),
    term: count,
    epoch,
    quorum: majority.extend({
      configured: z.boolean(),
      held: z.boolean(),
      voters: z.array(z.object({ id: nodeId, reachable: z.boolean() })).max(7),
    }),
    /** Absent while the server does not know of any decision. */
    gate: gate.optional(),
    /** All members (`full`, in one or several frames), or those that changed. */
    members: z.array(member).max(maxMembersPerFrame),
    full: z.boolean(),
  }),
  /** A server's own report. */
  report: z.object({ type: z.literal("report"), nodeId, report: nodeReportSchema }),
  /** An agent's report. Servers relay only what arrived on the agent's own link. */
  packed_report: packedReportSchema.extend({ type: z.literal("packed_report"), nodeId }),
  /** From an agent. `chain` identifies the reports that preceded it on this link. */
  report_update: z.object({ type: z.literal("report_update"), chain: count, update: reportUpdateSchema }),
  /** Sent to an agent: a server needs its full report. */
  want_report: z.object({ type: z.literal("want_report") }),
  observations: z.object({
    type: z.literal("observations"),
    observations: z.array(observation).max(maxMembersPerFrame),
  }),
  election: z.object({ type: z.literal("election"), message: electionMessageSchema }),
  /** What the leader of `term` declares of some members, all of them now and then. */
  verdict: z.object({
    type: z.literal("verdict"),
    term: count,
    members: z.array(verdictMember).max(maxMembersPerFrame),
  }),
  /** The view of the leader of `term`, deflated. Attached are those of its `bytes` that begin at `from`. */
  view_part: z.object({ type: z.literal("view_part"), term: count, id: count, from: count, bytes: count }),
  /** The answer to each part: the view with this `id` has arrived up to byte `to`. */
  view_taken: z.object({ type: z.literal("view_taken"), id: count, to: count }),
  /** The revision of the sender's node list. */
  node_revision: z.object({ type: z.literal("node_revision"), revision: nodeListRevisionSchema }),
  /** Part of the `total` agents that the sender knows, for a server with a lower revision. */
  node_list: z.object({
    type: z.literal("node_list"),
    revision: nodeListRevisionSchema,
    total: count.max(100_000),
    first: z.boolean(),
    ids: z.array(short).max(maxMembersPerFrame),
  }),
  /** Asks the leader to forget these nodes, each with a reason. */
  forget_nodes: z.object({
    type: z.literal("forget_nodes"),
    nodes: z.array(z.tuple([short, z.string().max(1000)])).max(maxMembersPerFrame),
  }),
  /** Sent to an agent: whether an operator retired its node; null where it counts. */
  retired: z.object({
    type: z.literal("retired"),
    retired: z.object({ reason: z.string().max(1000), at: z.number() }).nullable(),
  }),
  /** An operator's order to accept the parts of the host, until the agent has carried it out. */
  accept: z.object({ type: z.literal("accept"), order: short }),
  /** A server asks the leader to change the agreed value. The answer has the same `id`. */
  propose: z.object({
    type: z.literal("propose"),
    id: count,
    proposal: z.string().max(maxProposalLength),
  }),
  /** What became of a proposal: the value that a majority now holds, or why there is none. */
  proposed: z.discriminatedUnion("ok", [
    proposed.extend({ ok: z.literal(true), value: z.string().max(maxAgreedLength), stamp: epoch }),
    proposed.extend(sentError.shape),
  ]),
  /** A server's list, on each new link and after each change. `started`: that of its start command. */
  servers: z.object({
    type: z.literal("servers"),
    list: serverListSchema,
    started: nodeIds,
    /** The sender's address, where its start command has it. */
    url: serverEntry.shape.url.optional(),
  }),
  /** Repeated between two servers while either is waiting to take part in elections. */
  backend: z.object({
    type: z.literal("backend"),
    uses: backend,
    isActive: z.boolean(),
    /** The era in which the sender has durably committed to that backend. */
    committedEra: count.nullable(),
    /** The ID of the etcd cluster that the sender reaches. */
    store: short.nullable(),
    state: clusterStateSchema.nullable(),
    problem: z.object({ summary: z.string().max(2_000), action: z.string().max(2_000) }).optional(),
  }),
  /** The first frame between two servers. The age of the sender's last leader view, or null without one. */
  view_age: z.object({ type: z.literal("view_age"), ageMs: z.number().min(0).nullable() }),
  /** A server asks the leader to add the server at a URL, to remove a voter, or both. */
  change_servers: z.object({
    type: z.literal("change_servers"),
    id: count,
    add: serverEntry.shape.url.optional(),
    remove: nodeId.optional(),
  }),
  /** The answer, with the same `id`; without `error` it is done. */
  changed_servers: z.object({ type: z.literal("changed_servers"), id: count, error: sentError.optional() }),
  /** A server asks an agent; `id` is the server's own and comes back in the answer. */
  ask: z.object({ type: z.literal("ask"), id: count, question: agentQuestionSchema }),
  answer: z.discriminatedUnion("ok", [
    answer.extend({ ok: z.literal(true), answer: agentAnswerSchema }),
    answer.extend(sentError.shape),
  ]),
  /** From an agent. The reply has the same `id`. */
  job_query: z.object({ type: z.literal("job_query"), id: count, query: jobQuerySchema }),
  job_reply: z.object({ type: z.literal("job_reply"), id: count, reply: jobReplySchema }),
  /** An agent asks a server for its time. `askedAt` is on the agent's clock. */
  clock_query: z.object({ type: z.literal("clock_query"), askedAt: z.number() }),
  /** The answer, given at once; `wallMs` is the server's time in milliseconds since 1970. */
  clock_reply: z.object({
    type: z.literal("clock_reply"),
    askedAt: z.number(),
    wallMs: z.number().min(0).max(1e15),
  }),
  /** Last frame to an older start of a node: its number, and the highest one known. */
  newer_start: z.object({ type: z.literal("newer_start"), shown: count, newest: count }),
  /** What programs say to one another about events. */
  history: z.object({ type: z.literal("history"), message: historyMessageSchema }),
  /** Replication of the audit log. */
  audit: z.object({ type: z.literal("audit"), message: auditMessageSchema }),
  /** Replication of the usage ledger. */
  usage: z.object({ type: z.literal("usage"), message: usageMessageSchema }),
  leave: z.object({ type: z.literal("leave") }),
};

export type FrameType = keyof typeof frameSchemas;
type FrameOf<Type extends FrameType> = Shape<(typeof frameSchemas)[Type]>;
export type Frame = { [Type in FrameType]: FrameOf<Type> }[FrameType];

export interface HeartbeatFrame extends FrameOf<"heartbeat"> {}
export interface StatusFrame extends FrameOf<"status"> {}
export interface ProposeFrame extends FrameOf<"propose"> {}
export type ProposedFrame = FrameOf<"proposed">;
export type AnswerFrame = FrameOf<"answer">;
