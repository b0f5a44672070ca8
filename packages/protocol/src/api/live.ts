import { z } from "zod";
import { faultSchema } from "../faults/fault.ts";
import { faultSeverities } from "../faults/fault-severity.ts";
import { nodeStates } from "../health/health.ts";
import { automationSchema } from "../messages/automation.ts";
import { clusterScoreSchema, nodeCountsSchema } from "../messages/leader-view.ts";
import { jobOwnerSchema } from "../messages/node-job.ts";
import { drainSchema, schedulableSchema } from "../messages/recovery.ts";
import type { Shape } from "../shape.ts";
import { adviceStepSchema } from "./advice.ts";
import { alertRowSchema } from "./alerts.ts";
import { firstRunSchema } from "./first-run.ts";
import { stateTones } from "./state-tone.ts";

const text = z.string();
const seconds = z.number();
const value = z.number().nullable();

const handling = z.object({
  how: z.enum(["acknowledged", "silenced"]),
  /** Empty where none was given. */
  by: text,
  reason: text,
  /** When a silence ends, seconds since 1970; null for an acknowledgement. */
  until: seconds.nullable(),
});
/** The person who handles the fault, or silenced it for a while. */
export interface LiveHandling extends Shape<typeof handling> {}

const cost = z.object({
  /** Those of its nodes that take no work. */
  gpus: z.number(),
  /** The first jobs that still run there. `stoppedAt`: since when the fault holds it up. `savedAt`: its last checkpoint. */
  jobs: z.array(jobOwnerSchema.extend({ command: text, gpus: z.number(), stoppedAt: value, savedAt: value })),
  moreJobs: z.number(),
});

export const liveNeedSchema = z.object({
  /** Null for what is of no single node. */
  node: text.nullable(),
  /** All of them, where there are several. */
  nodes: z.array(text).optional(),
  /** The label that they have in common and others have not, as `rack=r7`. */
  shared: text.optional(),
  fault: faultSchema
    .pick({
      kind: true,
      severity: true,
      summary: true,
      action: true,
      drainAdvice: true,
      evidence: true,
      user: true,
    })
    /** Given where it is of no node, as `job:slurm:4711`. */
    .extend({ subject: text.optional() }),
  /** `new`: it has not lasted long enough to be an alert. `back`: its check no longer finds it. */
  phase: z.enum(["new", "back"]).optional(),
  /** When it began, seconds since 1970. */
  since: seconds,
  /** What its other faults are. */
  others: z.array(text),
  /** The jobs that they hit, as "job 88121 lost 8 ranks". */
  jobs: z.array(text),
  /** What to type to do the first step; null where there is no single command. */
  command: text.nullable(),
  /** Those of its nodes that are drained. */
  drains: z.array(drainSchema),
  schedulable: schedulableSchema,
  /** Ids of its open alerts; empty while the fault is too new to be an alert. */
  alerts: z.array(text),
  /** Null while no person handles it. */
  handled: handling.nullable(),
  /** The recommended actions, in order. */
  steps: z.array(adviceStepSchema),
  /** The first of its other faults, with their actions. */
  also: z.array(faultSchema.pick({ severity: true, summary: true, action: true })),
  /** How many faults `others` stands for. */
  otherCount: z.number(),
  /** How many GPUs or nodes have the fault. */
  parts: z.number(),
  /** Draining is one of the steps. */
  canDrain: z.boolean(),
  cost,
  /** The messages about it that arrived. */
  told: alertRowSchema.shape.told,
  /** If its alerts differ, one that automation is not handling. */
  automation: alertRowSchema.shape.automation,
  condition: alertRowSchema.shape.condition,
  recurrence: alertRowSchema.shape.recurrence,
  /** Why nobody got one, where that is so. */
  untold: z.enum(["no_receiver", "not_taken", "not_sent"]).optional(),
});
/** What needs a person: one row for a fault, whether one node has it or several. */
export interface LiveNeed extends Shape<typeof liveNeedSchema> {}

export const liveSummarySchema = clusterScoreSchema
  .extend({
    clusterId: text,
    /** The server that answers. */
    server: z.object({ id: text, version: text }),
    headline: z.object({ severity: z.enum(stateTones), title: text }),
    counts: nodeCountsSchema,
    training: z.object({ state: z.enum(["running", "paused"]), known: z.boolean(), text }),
    leaderId: text.nullable(),
    /** `of`: how many servers vote. */
    quorum: z.object({ held: z.boolean(), have: z.number(), need: z.number(), of: z.number() }),
    election: text.describe("The election backend, its state and the fault tolerance in one line."),
    isQuorumAtRisk: z.boolean().describe("There is no leader, or failures have used up the fault tolerance."),
    /** The worst first. */
    needs: z.array(liveNeedSchema),
    /** IDs of all drained nodes. */
    drained: z.array(text),
    /** Those of them that nobody drained: Slurm has them down. */
    down: z.array(text).optional(),
    repairing: z.array(text).optional().describe("IDs of the nodes with a running repair."),
    automation: automationSchema.optional(),
    schedulable: schedulableSchema,
    /** Further rows that are left out. */
    moreNeeds: z.number(),
    /** Only while no node has a GPU. */
    firstRun: firstRunSchema.optional(),
  })
  .meta({ id: "LiveSummary", description: "Summary for the dashboard's Overview page." });
export interface LiveSummary extends Shape<typeof liveSummarySchema> {}

const gpu = z.tuple([value, value, value, value, z.enum(stateTones)]);
/** Use in percent, °C, memory in percent, watts (null is unknown), and how it is. */
export type LiveGpu = Shape<typeof gpu>;

const node = z.object({
  id: text,
  state: z.enum(nodeStates),
  /** Its worst fault, whose summary says how many more there are; null for none. */
  fault: z.object({ severity: z.enum(faultSeverities), summary: text }).nullable(),
  /** Why a node without a confirmed fault is not healthy. */
  pending: text.optional(),
  /** What the operator calls it by, with its provider and the model of its GPUs. */
  labels: z.record(text, text),
  jobs: z.array(text),
  /** Null is unknown, `[]` a node without any. */
  gpus: z.array(gpu).nullable(),
});
/** A node on the map of the fleet. */
export interface LiveNode extends Shape<typeof node> {}

export const liveNodesSchema = z.object({ all: z.boolean(), nodes: z.array(node) }).meta({
  id: "LiveNodes",
  description:
    "All nodes on the map, or only those that changed. Each GPU is a tuple: utilization in percent, °C, memory in percent, watts and state.",
});
/** Of a stream's event `nodes`: every node (`all`), or those that changed. */
export interface LiveNodes extends Shape<typeof liveNodesSchema> {}
