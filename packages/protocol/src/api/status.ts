import { z } from "zod";
import { openFaultSchema } from "../faults/fault.ts";
import { nodeRoles } from "../health/health.ts";
import { automationSchema } from "../messages/automation.ts";
import { clusterScoreSchema, nodeCountsSchema } from "../messages/leader-view.ts";
import { drainSchema, remediesSchema, schedulableSchema } from "../messages/recovery.ts";
import { repairSchema } from "../messages/repair.ts";
import { schedulers } from "../messages/scheduler-reading.ts";
import type { Shape } from "../shape.ts";
import { alertRowSchema } from "./alerts.ts";
import { statusClusterSchema } from "./cluster.ts";
import { statusDaemonSchema } from "./daemons.ts";
import { firstRunSchema } from "./first-run.ts";
import { statusNodeSchema } from "./nodes.ts";
import { statusPipelineSchema } from "./pipeline.ts";
import { setupNoteSchema } from "./setup-note.ts";
import { stateTones } from "./state-tone.ts";

/** Version of the `/status` document; a reader refuses another major. */
export const statusSchemaName = "ringrift.status/1";

const headline = z.object({
  /** `unknown` while no node is known, or some had no time to report yet. */
  severity: z.enum(stateTones),
  tone: z
    .enum(stateTones)
    .optional()
    .describe("Display severity, if a pending or recovering fault makes it differ from `severity`."),
  title: z.string().describe("Short summary, such as the number of nodes that need attention."),
  text: z
    .string()
    .describe("One line: the title, then the most severe faults with their recommended actions."),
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
    faults: z.array(openFaultSchema).describe("Cluster-wide faults."),
    counts: nodeCountsSchema,
    cluster: statusClusterSchema,
    nodes: z.array(statusNodeSchema),
    daemons: z.array(statusDaemonSchema),
    pipeline: statusPipelineSchema,
    alerts: z.array(alertRowSchema).describe("Most severe first. Empty on agents."),
    drains: z.array(drainSchema).describe("Drained nodes. Empty on agents."),
    repairs: z.array(repairSchema).optional().describe("Repairs in progress."),
    automation: automationSchema.optional(),
    schedulable: schedulableSchema,
    remedies: remediesSchema,
    scheduler: z
      .string()
      .nullable()
      .pipe(z.enum(schedulers).nullable().catch(null))
      .describe("The scheduler of the observed jobs. Null if there is none."),
    /** Of a server, only while no node has a GPU. */
    firstRun: firstRunSchema.optional(),
    refusedNote: setupNoteSchema
      .optional()
      .describe("Unknown nodes that this server rejected in the last minute."),
    timestamp: z.number(),
  })
  .meta({
    id: "StatusDocument",
    description:
      "`score` ranges from 0 to 100. It is `partial` if an unknown component's weight was redistributed. `counts` excludes retired and gracefully stopped agents.",
  });
/** The answer of `GET /status`, of a server for the cluster and of an agent for its own host. */
export interface StatusDocument extends Shape<typeof statusDocumentSchema> {}
