import { z } from "zod";
import { maintenanceSchema } from "../messages/maintenance.ts";
import { daemonHealthSchema, gpuStatusSchema } from "../messages/node-report.ts";
import { drainSchema, schedulableSchema } from "../messages/recovery.ts";
import { repairSchema } from "../messages/repair.ts";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";
import { namedCheckSchema, nextStepSchema } from "./first-run.ts";
import { jobDetailSchema } from "./job-detail.ts";
import { jobRowSchema } from "./jobs.ts";
import { liveNeedSchema } from "./live.ts";
import { liveHostSchema } from "./live-host.ts";
import { setupNoteSchema } from "./setup-note.ts";
import { stateTones } from "./state-tone.ts";

const text = z.string();
const value = z.number().nullable();
const tone = z.enum(stateTones);

const job = jobRowSchema.omit({ nodes: true, memoryBytes: true }).extend({
  /** By which a GPU names it. */
  key: text,
  tone,
  /** Such as `running` or `stuck`. */
  state: text,
  /** All of them while it stands still, else the first ones. */
  nodes: z.array(text),
  points: jobDetailSchema.shape.points,
  checkpoints: jobDetailSchema.shape.checkpoints,
});
/** A job with its last 30 minutes. */
export interface LiveJob extends Shape<typeof job> {}

export const liveHomeSchema = z
  .object({
    /** Each node of a small cluster; null for one that needs the map. */
    hosts: z.array(liveHostSchema).nullable(),
    /** The worst and the largest ones. */
    jobs: z.array(job),
    runningJobs: z.number(),
    /** Of all GPUs with values. */
    gpus: z.object({ busy: value, watts: value, celsius: value }),
    steps: z.array(nextStepSchema.extend({ name: text, isDone: z.boolean() })),
    /** Alerts that need a person. */
    alerts: z.number(),
    hasPipeline: z.boolean(),
    hasDaemons: z.boolean(),
    setupNote: setupNoteSchema.optional(),
  })
  .meta({ id: "LiveHome", description: "Nodes, jobs and next steps for the dashboard's Overview page." });
export interface LiveHome extends Shape<typeof liveHomeSchema> {}

export const liveNodePageSchema = answer("LiveNodePage", "ringrift.live-node/1", {
  host: liveHostSchema,
  needs: z.array(liveNeedSchema).describe("One entry per fault, most severe first."),
  /** What is said of a node without a fault that is not well. */
  reasons: z.array(text),
  jobs: z.array(job),
  /** Such as the versions of driver and agent, and its labels. */
  facts: z.array(text),
  /** Where its GPUs begin to run slower. */
  slowdownCelsius: value,
  checks: z.array(namedCheckSchema),
  setupNote: setupNoteSchema.optional(),
  daemons: z.array(daemonHealthSchema),
  drain: drainSchema.nullable(),
  schedulable: schedulableSchema,
  /** False for a server, which has no curves and takes no jobs. */
  isAgent: z.boolean(),
  inventory: z.array(gpuStatusSchema.pick({ busId: true, uuid: true, serial: true })).optional(),
  maintenance: maintenanceSchema.optional(),
  repair: repairSchema.optional(),
});
/** The answer of `GET /v1/live/nodes/{id}`. */
export interface LiveNodePage extends Shape<typeof liveNodePageSchema> {}
