import { z } from "zod";
import { healthCheckResultSchema } from "../health/health.ts";
import { daemonHealthSchema } from "../messages/node-report.ts";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";

export const statusDaemonSchema = daemonHealthSchema
  .extend({
    node: z.string(),
    stale: z
      .literal(true)
      .optional()
      .describe("The node is unreachable; these are its last reported values."),
  })
  .meta({ id: "StatusDaemon" });
/** One daemon as its node reported it last; null is unknown. */
export interface StatusDaemon extends Shape<typeof statusDaemonSchema> {}

export const daemonListSchema = answer("DaemonList", "ringrift.daemons/1", {
  daemons: z.array(statusDaemonSchema),
});
/** The answer of `GET /v1/daemons`. */
export interface DaemonList extends Shape<typeof daemonListSchema> {}

export const daemonAnswerSchema = answer("DaemonAnswer", "ringrift.daemon/1", {
  daemon: daemonHealthSchema,
  health: healthCheckResultSchema,
});
/** The answer of an agent to `GET /v1/daemons/{name}`, and to its `POST` calls. */
export interface DaemonAnswer extends Shape<typeof daemonAnswerSchema> {}

export const daemonLogLineSchema = z
  .object({
    stream: z.enum(["stdout", "stderr"]),
    text: z.string(),
    /** Since 1970. */
    timeMs: z.number(),
    partial: z.literal(true).optional().describe("The line was split and continues in the next entry."),
  })
  .meta({ id: "DaemonLogLine" });
/** One line that a daemon wrote. */
export interface DaemonLogLine extends Shape<typeof daemonLogLineSchema> {}

export const daemonLogsSchema = answer("DaemonLogsAnswer", "ringrift.daemon-logs/1", {
  daemon: z.string(),
  lines: z.array(daemonLogLineSchema),
  dropped: z.number().describe("Number of lines evicted from the in-memory buffer."),
  /** Older ones are beside it, as `log.1`. */
  file: z.string().nullable().describe("Path of the log file on the node, or null if there is none."),
  droppedOnDisk: z.number().describe("Number of lines that could not be written to the log file."),
  problem: z.string().nullable().describe("The current log write error, or null."),
});
/** The answer of an agent to `GET /v1/daemons/{name}/logs`. */
export interface DaemonLogsAnswer extends Shape<typeof daemonLogsSchema> {}
