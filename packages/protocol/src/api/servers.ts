import { z } from "zod";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";

const serverRow = z
  .object({
    voter: z.string().describe("Its id in elections."),
    name: z.string().nullable().describe("Its node id. Null while it was never heard."),
    url: z.string().nullable().describe("Null for a server that is in no list."),
    version: z.string().nullable().describe("Null while it is not known."),
    isSelf: z.boolean().describe("True for the server that answers."),
    isListed: z.boolean().describe("Whether the list of servers names it."),
    state: z
      .enum(["leader", "voting", "learning", "waiting", "differs", "unreachable"])
      .describe(
        "`learning`: it has no vote yet. `waiting`: it runs, and is not in the list. `differs`: its settings do not fit.",
      ),
    problem: z
      .object({ summary: z.string(), action: z.string() })
      .nullable()
      .describe("How it differs from the others, and what to change."),
  })
  .meta({ id: "ServerRow" });
export interface ServerRow extends Shape<typeof serverRow> {}

export const serversSchemaName = "ringrift.servers/1";
export const serversAnswerSchema = answer("ServersAnswer", serversSchemaName, {
  leaderId: z.string().nullable().describe("Null while there is no leader."),
  voting: z.int().describe("How many servers of the list answer and can vote."),
  servers: z.array(serverRow).describe("Those of the list in its order, then those that run beside it."),
});
/** The answer of `GET /v1/servers`, and of the calls that change the list. */
export interface ServersAnswer extends Shape<typeof serversAnswerSchema> {}
