import { z } from "zod";
import { openFaultSchema } from "../faults/fault.ts";
import { nodeRoles } from "../health/health.ts";
import { clusterScoreSchema, nodeCountsSchema } from "../messages/leader-view.ts";
import { drainSchema, schedulableSchema } from "../messages/recovery.ts";
import type { Shape } from "../shape.ts";
import { stateTones } from "../words/state-text.ts";
import { alertRowSchema } from "./alerts.ts";
import { statusClusterSchema } from "./cluster.ts";
import { statusDaemonSchema } from "./daemons.ts";
import { firstRunSchema } from "./first-run.ts";
import { statusNodeSchema } from "./nodes.ts";
import { statusPipelineSchema } from "./pipeline.ts";

/** Version of the `/status` document; a reader refuses another major. */
export const statusSchemaName = "ringrift.status/1";

const headline = z.object({
  /** `unknown` while no node is known, or some had no time to report yet. */
  severity: z.enum(stateTones),
  tone: z
    .enum(stateTones)
    .optional()
    .describe("For screens, where a new fault or a repair makes it differ from `severity`."),
  title: z.string().describe("How many nodes need a person."),
  text: z.string().describe("The title, then the worst nodes with what to do. One line."),
});
/** The first line of the status, the check and the page. */
export interface StatusHeadline extends Shape<typeof headline> {}

export const statusDocumentSchema = clusterScoreSchema
  .extend({
    schema: z.literal<string>(statusSchemaName),
    node: z.object({
      id: z.string(),
      role: z.enum(nodeRoles),
      version: z.string(),
      uptimeSeconds: z.number(),
    }),
    headline,
    faults: z.array(openFaultSchema).describe("What is wrong with the cluster as a whole."),
    counts: nodeCountsSchema,
    cluster: statusClusterSchema,
    nodes: z.array(statusNodeSchema),
    daemons: z.array(statusDaemonSchema),
    pipeline: statusPipelineSchema,
    alerts: z.array(alertRowSchema).describe("The worst first. An agent lists none."),
    // Older servers do not tell them.
    drains: z.array(drainSchema).default([]).describe("Nodes that get no new jobs. An agent lists none."),
    schedulable: schedulableSchema,
    /** Of a server, only while no node has a GPU. */
    firstRun: firstRunSchema.optional(),
    timestamp: z.number(),
  })
  .meta({
    id: "StatusDocument",
    description:
      "`score` goes from 0 to 100. It is `partial` if a component is unknown and the others carry its weight. `counts` is about agents that are neither retired nor stopped on purpose.",
  });
/** The answer of `GET /status`, of a server for the cluster and of an agent for its own host. */
export interface StatusDocument extends Shape<typeof statusDocumentSchema> {}
