import { z } from "zod";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";
import { electionStatusSchema } from "./election.ts";

const serverRow = z
  .object({
    voter: z.string().describe("Voter ID."),
    name: z.string().nullable().describe("Node ID. Null if the server has never connected."),
    url: z.string().nullable().describe("Null for a server that is not in any server list."),
    version: z.string().nullable().describe("Null if unknown."),
    isSelf: z.boolean().describe("True for the responding server."),
    isListed: z.boolean().describe("Whether the server is a cluster member."),
    state: z
      .enum(["leader", "voting", "learning", "waiting", "differs", "unreachable"])
      .describe(
        "`learning`: not voting yet. `waiting`: running, but not a member. `differs`: configuration mismatch.",
      ),
    problem: z
      .object({ summary: z.string(), action: z.string() })
      .nullable()
      .describe("The configuration mismatch and how to fix it."),
  })
  .meta({ id: "ServerRow" });
export interface ServerRow extends Shape<typeof serverRow> {}

export const serversAnswerSchema = answer("ServersAnswer", "ringrift.servers/1", {
  leaderId: z.string().nullable().describe("Null if there is no leader."),
  voting: z
    .int()
    .describe(
      "Number of members that are reachable and able to vote. With etcd: 1 if etcd is usable, otherwise 0.",
    ),
  election: electionStatusSchema,
  servers: z.array(serverRow).describe("Members in list order, followed by running non-members."),
});
/** The answer of `GET /v1/servers`, and of the calls that change the list. */
export interface ServersAnswer extends Shape<typeof serversAnswerSchema> {}
