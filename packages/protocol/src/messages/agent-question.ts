import { z } from "zod";
import { daemonAnswerSchema, daemonLogsSchema } from "../api/daemons.ts";
import { drillAnswerSchema, drillOrderSchema } from "../api/drill.ts";
import { rasFindingSchema } from "../api/nccl-ras.ts";
import { nodeStacksSchema } from "../api/stacks.ts";
import { RingRiftError } from "../health/errors.ts";
import type { Shape } from "../shape.ts";
import { maintenanceAnswerSchema, maintenanceOrderSchema } from "./maintenance.ts";
import { jobOwnerSchema } from "./node-job.ts";

export const daemonActs = ["start", "stop", "restart"] as const;
export type DaemonAct = (typeof daemonActs)[number];

/** How many lines of a log a call may ask for. */
export const logLineCount = { most: 10_000, standard: 100 } as const;

/** How many lines of a log `?lines=` asks for. @throws RingRiftError `QUERY_INVALID` */
export function readLogLines(query: string = String(logLineCount.standard)): number {
  const lines = /^\d{1,5}$/.test(query) ? Number(query) : Number.NaN;
  if (lines <= logLineCount.most) return lines;
  throw new RingRiftError(
    `Parameter lines is "${query.slice(0, 50)}"; expected an integer from 0 to ${logLineCount.most}.`,
    { code: "QUERY_INVALID" },
  );
}

const daemon = z.string().max(200);
const knownQuestion = z.discriminatedUnion("type", [
  /** The last lines that a daemon wrote; fewer where they do not fit into an answer. */
  z.object({ type: z.literal("daemon_logs"), daemon, lines: z.int().min(0).max(logLineCount.most) }),
  z.object({ type: z.literal("daemon_act"), daemon, act: z.enum(daemonActs) }),
  z.object({ type: z.literal("drill"), order: z.object(drillOrderSchema.shape) }),
  /** The frames of a job's ranks and their workers. */
  z.object({ type: z.literal("dump_stacks"), job: jobOwnerSchema }),
  /** The leader suspects a hang. The response is empty; fingerprints follow in the agent's reports. */
  z.object({ type: z.literal("sample_stacks"), job: jobOwnerSchema }),
  z.object({ type: z.literal("query_ras"), job: jobOwnerSchema, isExplicit: z.boolean() }),
  z.object({ type: z.literal("maintenance"), order: maintenanceOrderSchema }),
]);
/** What a server may ask of an agent, on behalf of an operator. */
export type AgentQuestion = Shape<typeof knownQuestion>;

/** A question that only a newer version knows. */
export interface UnknownQuestion {
  readonly type: "unknown";
}

export const agentQuestionSchema = z.union([
  knownQuestion,
  // The agent answers it, so that an operator learns that the agent is too old for it.
  z.object({ type: z.string() }).transform((): UnknownQuestion => ({ type: "unknown" })),
]);

/** The log, what became of the daemon, the drill that began, stacks, a RAS finding, or the maintenance record. */
export const agentAnswerSchema = z.union([
  daemonLogsSchema,
  daemonAnswerSchema,
  drillAnswerSchema,
  nodeStacksSchema,
  z.object({ ras: rasFindingSchema }),
  maintenanceAnswerSchema,
]);
export type AgentAnswer = Shape<typeof agentAnswerSchema>;
