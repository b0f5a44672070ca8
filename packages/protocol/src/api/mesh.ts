import { z } from "zod";
import { healthCheckResultSchema, linkStates, nodeRoles } from "../health/health.ts";
import type { Shape } from "../shape.ts";

/** Most entries of each list in {@link StatusMesh}; `/v1/members` has all members. */
export const maxMeshEntries = 100;

const maybeNumber = z.number().nullable();
const maybeText = z.string().nullable();

/** An empty reason: none was given. */
export const statusRetirementSchema = z
  .object({ reason: z.string(), at: z.number() })
  .meta({ id: "StatusRetirement", description: "Details of the node's retirement." });
export interface StatusRetirement extends Shape<typeof statusRetirementSchema> {}

export const statusMemberSchema = z
  .object({
    id: z.string(),
    role: z.enum(nodeRoles),
    link: z.enum(linkStates).describe("`left`: shut down gracefully. `down`: not responding."),
    lastSeenSeconds: maybeNumber.describe(
      "Time since any server last had contact with the member. Null if never.",
    ),
    /** Why the link is in this state. */
    reason: z.string(),
    unreachableFrom: z.array(z.string()).describe("Servers that cannot reach the member."),
    accusers: z.array(z.string()).describe("Deprecated alias of `unreachableFrom`."),
    version: z.string(),
    kid: z
      .string()
      .optional()
      .describe("ID of the key that the member last connected with. Absent if unknown, and on agents."),
    /** Its host ended the connection, or refuses new ones. */
    hostAnswers: z.boolean().optional().describe("True if the process is down but its host is reachable."),
    retired: statusRetirementSchema.nullish().describe("Null if the node is not retired."),
  })
  .meta({ id: "StatusMember" });
/** A member as one node lists it. */
export interface StatusMember extends Shape<typeof statusMemberSchema> {}

const leadership = z.object({
  /** Of the time since the start where that is shorter than the window. */
  availability: maybeNumber.describe("Fraction of time with a leader, 0 to 1."),
  windowSeconds: z.number(),
  changes: z.number().describe("Leader or term changes since startup."),
});
export interface StatusLeadership extends Shape<typeof leadership> {}

const massFailure = z.object({
  /** How long it has been held back. */
  ageSeconds: z.number(),
  /** Agents that are suspect now, of those that are neither down nor left. */
  suspects: z.number(),
  agents: z.number(),
});
/** Many agents became suspect together. For half a minute none of them is declared down. */
export interface StatusMassFailure extends Shape<typeof massFailure> {}

const link = z.object({
  /** Node id. */
  peer: z.string(),
  role: z.enum(nodeRoles),
  /** The side that opened the connection. */
  direction: z.enum(["in", "out"]),
  kid: maybeText.describe("ID of the peer's signing key. Null without a keyring."),
  sinceSeconds: z.number().describe("Age of the connection."),
  heardSeconds: z.number().describe("Time since the last message."),
  /** Only a server has a quorum. */
  says: z
    .object({
      leaderId: maybeText,
      epoch: z.string(),
      quorum: z.object({ have: z.number(), need: z.number() }).nullable(),
    })
    .nullish()
    .describe("The peer's own view of the cluster. Null before its first heartbeat."),
  waitingBytes: z.number().describe("Bytes queued for sending."),
});
/** One open link. */
export interface StatusLink extends Shape<typeof link> {}

const refusal = z.object({
  reason: z.string(),
  /** Where it came from, or the address that this node connected to. */
  address: z.string(),
  nodeId: maybeText,
  /** The key that it signed with. */
  kid: maybeText,
  ageSeconds: z.number(),
});
/** A refused connection with another node. What that node said of itself is not proven. */
export interface StatusRefusal extends Shape<typeof refusal> {}

const proof = z.object({
  /** The key that signs; where all have expired, the one that did last. */
  kid: maybeText,
  keyExpiresAt: maybeNumber,
  /** When no key is left; later than `keyExpiresAt` while the keyring holds the next one. */
  keyringExpiresAt: maybeNumber,
  certificateExpiresAt: maybeNumber,
});
/** The credentials of a node. Times are seconds since 1970; null is never, or nothing there. */
export interface StatusProof extends Shape<typeof proof> {}

export const statusMeshSchema = z
  .object({
    leaseAgeSeconds: maybeNumber.describe(
      "Time since a quorum last confirmed the leader. Null on followers and agents.",
    ),
    leadership,
    massFailure: massFailure
      .nullable()
      .describe("Set while down detection is suspended because many agents disconnected simultaneously."),
    /** `confirmed`: the leader, or etcd, says that more than half of the servers have it. */
    agreed: z
      .object({ stamp: z.string(), confirmed: z.boolean() })
      .nullable()
      .describe("Version of the replicated state. Null on agents."),
    accusations: z.array(statusMemberSchema).describe("Members that are unreachable or have left."),
    /** Those with servers first. */
    links: z.array(link),
    refused: z.record(z.string(), z.number()).describe("Rejected connections since startup, by reason."),
    /** The newest first. */
    refusedPeers: z.array(refusal),
    warnings: z
      .array(z.string())
      .describe("Election storage errors and configuration mismatches between nodes."),
    proof,
    credentials: healthCheckResultSchema
      .nullable()
      .describe("Key and certificate expiry. Null if neither is configured."),
  })
  .meta({
    id: "StatusMesh",
    description:
      "Mesh connections as seen by the responding server or agent. Each list has at most 100 entries.",
  });
export interface StatusMesh extends Shape<typeof statusMeshSchema> {}
