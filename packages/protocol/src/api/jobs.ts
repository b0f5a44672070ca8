import { z } from "zod";
import { faultSchema } from "../faults/fault.ts";
import { jobOwnerSchema } from "../messages/node-job.ts";
import { lossSchema } from "../messages/node-run.ts";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";

const maybeNumber = z.number().nullable();

const jobNode = z.object({
  node: z.string(),
  /** How many of the node's GPUs it uses, or used until it ended there. */
  gpus: z.number(),
  /** Memory on these GPUs; null where it is unknown, and where the job has ended. */
  memoryBytes: maybeNumber,
  endedAt: maybeNumber.describe("Null while it runs on this node."),
  fault: faultSchema
    .pick({ severity: true, summary: true })
    .extend({ ageSeconds: z.number() })
    .nullable()
    .describe("The worst fault of the node, or the one that began when the job ended. Null for none."),
});
/** A job's part on one node. */
export interface JobNode extends Shape<typeof jobNode> {}

const jobMotions = [
  "starting",
  "moving",
  "checkpoint",
  "evaluation",
  "idle",
  "may_be_stuck",
  "stuck",
  "unknown",
] as const;
/** Whether a job moves. `idle`: it has nothing to do. `may_be_stuck`: only its GPUs say so, or it has worked without a step for long. */
export type JobMotion = (typeof jobMotions)[number];

const rankPlace = z.object({
  node: z.string(),
  rank: maybeNumber.describe("Null where nothing says which rank it is."),
  pid: z.number(),
  pod: z.string().optional().describe("Only in a job of pods. Without the namespace."),
  gpu: maybeNumber.describe("The number that nvidia-smi shows. Null for none."),
});
/** Where one rank of a job runs. */
export interface RankPlace extends Shape<typeof rankPlace> {}

export const savedStepSchema = z.object({ step: z.number(), at: z.number() });

const progress = z
  .object({
    motion: z.enum(jobMotions),
    since: maybeNumber.describe("Since when it makes no step. Null while it makes them."),
    work: z
      .string()
      .optional()
      .describe("Only while it is at work without a step, as in `rank 0 computes on its GPU`."),
    step: maybeNumber.describe("Of the slowest rank. Null where no rank says it."),
    stepAt: maybeNumber,
    stepsPerMinute: maybeNumber,
    loss: lossSchema.nullable(),
    checkpoint: savedStepSchema.nullable(),
    ranks: z.number().describe("How many ranks are known."),
    world: maybeNumber.describe("How many there should be. Null where unknown."),
    heldUpBy: rankPlace
      .extend({
        why: z.string().describe("Such as `is stopped`."),
        more: z.number().default(0).describe("Further ranks of which the same is true."),
      })
      .nullable()
      .describe(
        "The rank that the others wait for. Null where none stands out. One that never came has no node.",
      ),
  })
  .meta({ id: "JobProgress", description: "How far a job is, and whether it moves." });
export interface JobProgress extends Shape<typeof progress> {}

const row = jobOwnerSchema.extend({
  command: z.string().describe("Of one of its processes. Empty after its end."),
  /** Start of its oldest process; null where unknown. */
  startedAt: maybeNumber,
  endedAt: maybeNumber.describe("Null while it runs."),
  /** On the nodes where it runs, or on all of them where it has ended. */
  gpus: z.number(),
  memoryBytes: maybeNumber,
  /** The worst first. */
  nodes: z.array(jobNode),
  progress: progress.nullable().default(null).describe("Null after its end, and where no agent knows it."),
});
export const jobRowSchema = row;
/** One owner's work on the GPUs of all its nodes. */
export interface JobRow extends Shape<typeof row> {}

export const jobListSchemaName = "ringrift.jobs/1";
export const jobListSchema = answer("JobList", jobListSchemaName, {
  jobs: z.array(row),
  unknownNodes: z.array(z.string()).describe("Nodes whose jobs are not known."),
  timestamp: z.number(),
});
/** The answer of `GET /v1/jobs`: running jobs and those that a fault ended, the worst first. */
export interface JobList extends Shape<typeof jobListSchema> {}
