import { z } from "zod";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";
import { electionStatusSchema } from "./election.ts";
import { statusMemberSchema, statusMeshSchema, statusRetirementSchema } from "./mesh.ts";
import { revokedNodeSchema } from "./revocation.ts";

const count = z.number();
const knowledge = {
  ageSeconds: z.number().nullable().describe("Age of this information."),
  mesh: statusMeshSchema,
};
const leader = {
  leaderId: z.string().nullable().describe("Null if there is no leader."),
  epoch: z.string().describe("`generation.term`. Increases with each new leader."),
  elector: z.string().describe("Leader election backend: standalone, mesh or etcd."),
  quorum: z.object({
    held: z.boolean(),
    have: z.number().describe("Number of connected servers. With etcd: 1 if etcd is usable, otherwise 0."),
    need: z.number(),
    voters: z.array(z.object({ id: z.string(), reachable: z.boolean() })),
  }),
  election: electionStatusSchema,
  ...knowledge,
};

export const statusClusterSchema = z
  .object({
    ...leader,
    id: z.string(),
    /** Members by state of their link; retired ones are not among them. */
    counts: z.object({ alive: count, suspect: count, down: count, left: count }),
  })
  .meta({ id: "StatusCluster" });
export interface StatusCluster extends Shape<typeof statusClusterSchema> {}

export const leaderAnswerSchema = answer("LeaderAnswer", "ringrift.leader/1", leader);
/** The answer of `GET /v1/leader`. */
export interface LeaderAnswer extends Shape<typeof leaderAnswerSchema> {}

export const memberListSchema = answer("MemberList", "ringrift.members/1", {
  members: z.array(statusMemberSchema),
  revoked: z.array(revokedNodeSchema).optional().describe("Revoked nodes. Absent on agents."),
  ...knowledge,
});
/** The answer of `GET /v1/members`. */
export interface MemberList extends Shape<typeof memberListSchema> {}

export const acceptAnswerSchema = answer("AcceptAnswer", "ringrift.accept/1", {
  node: z.string(),
  confirmed: z
    .boolean()
    .describe("False if the agent is unreachable. The change is applied when it reconnects."),
});
/** Whether an agent took the parts that it sees as right. */
export interface AcceptAnswer extends Shape<typeof acceptAnswerSchema> {}

export const retirementAnswerSchema = answer("RetirementAnswer", "ringrift.retirement/1", {
  node: z.string(),
  retired: statusRetirementSchema.nullable().describe("Null if the node is not retired."),
  stamp: z.string().describe("Version of the replicated state."),
});
/** The answer of `POST /v1/nodes/{id}/retire` and `/unretire`. */
export interface RetirementAnswer extends Shape<typeof retirementAnswerSchema> {}
