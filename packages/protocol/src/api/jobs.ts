import { z } from "zod";
import { faultSchema } from "../faults/fault.ts";
import { slowdownCauseSchema } from "../messages/job-slowdown.ts";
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
  endedAt: maybeNumber.describe("Null while the job is running on this node."),
  fault: faultSchema
    .pick({ severity: true, summary: true })
    .extend({ ageSeconds: z.number() })
    .nullable()
    .describe(
      "The node's most severe fault, or the fault that started when the job ended. Null if there is none.",
    ),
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
  rank: maybeNumber.describe("Null if the rank is unknown."),
  pid: z.number(),
  pod: z.string().optional().describe("Pod name without the namespace. Kubernetes jobs only."),
  gpu: maybeNumber.describe("GPU index in nvidia-smi, or null."),
});
/** Where one rank of a job runs. */
export interface RankPlace extends Shape<typeof rankPlace> {}

export const savedStepSchema = z.object({ step: z.number(), at: z.number() });

const progress = z
  .object({
    motion: z.enum(jobMotions),
    since: maybeNumber.describe("When progress stopped. Null while the job is progressing."),
    work: z
      .string()
      .optional()
      .describe(
        "Present while the job is busy without completing steps, such as `rank 0 is computing on its GPU`.",
      ),
    step: maybeNumber.describe("Step of the slowest rank, or the last one in the log. Null if unknown."),
    stepAt: maybeNumber,
    stepsPerMinute: maybeNumber,
    loss: lossSchema.nullable(),
    checkpoint: savedStepSchema.nullable(),
    isLossUnconfirmed: z
      .boolean()
      .optional()
      .describe("The logged loss is invalid, but may be a single overflow."),
    log: z
      .object({
        epoch: maybeNumber.describe("Null unless `step` restarts in each epoch or is unknown."),
        lossAt: maybeNumber.describe("When the loss was written. For the step, see `stepAt`."),
      })
      .optional()
      .describe("Present if the step, rate, loss and checkpoint come from the job's log."),
    speed: z
      .object({
        stepsPerMinute: z.number().describe("Recent rate, without checkpoints and evaluations."),
        usualStepsPerMinute: z.number(),
        slowSince: maybeNumber.describe("Null unless the job has a lasting slowdown."),
        cause: slowdownCauseSchema.nullable().describe("Null if no cause of a slowdown was found."),
      })
      .optional()
      .describe("Absent until the usual speed is known, and while the job is stalled."),
    ranks: z.number().describe("Number of detected ranks."),
    world: maybeNumber.describe("World size. Null if unknown."),
    heldUpBy: rankPlace
      .extend({
        why: z.string().describe("Such as `is stopped`."),
        more: z.number().describe("Number of other ranks in the same condition."),
      })
      .nullable()
      .describe(
        "The rank that is blocking the others, or null if none was identified. A rank that never started has no node.",
      ),
  })
  .meta({ id: "JobProgress", description: "Training progress of a job." });
export interface JobProgress extends Shape<typeof progress> {}

export const attemptOutcomeSchema = z
  .enum(["completed", "failed", "timed_out", "preempted", "requeued", "canceled"])
  .optional()
  .catch(undefined)
  .describe("How the attempt ended. Absent if unknown.");

const row = jobOwnerSchema.extend({
  command: z.string().describe("Command of one of the job's processes. Empty after the job ends."),
  /** Start of its oldest process; null where unknown. */
  startedAt: maybeNumber,
  endedAt: maybeNumber.describe("Null while the job is running."),
  /** On the nodes where it runs, or on all of them where it has ended. */
  gpus: z.number(),
  memoryBytes: maybeNumber,
  failed: z.boolean().optional().describe("True if the job has ended and failed."),
  outcome: attemptOutcomeSchema,
  why: z.string().optional().describe("Why the job failed, as in `/v1/past-jobs`. Ended jobs only."),
  restarts: z.number().optional().describe("Restarts after a failure or preemption. Absent if none."),
  isCrashLooping: z.boolean().optional().describe("True after 3 restarts without progress."),
  exitedRanks: z
    .number()
    .optional()
    .describe("Number of ranks that have exited. Present only while other ranks are still running."),
  /** The worst first. */
  nodes: z.array(jobNode),
  progress: progress.nullable().describe("Null after the job ends, or if no agent has progress data."),
});
export const jobRowSchema = row;
/** One owner's work on the GPUs of all its nodes. */
export interface JobRow extends Shape<typeof row> {}

export const userFilterSchema = z.string().optional().describe("The `user` filter that was applied.");

export const jobListSchema = answer("JobList", "ringrift.jobs/1", {
  jobs: z.array(row),
  user: userFilterSchema,
  unknownNodes: z.array(z.string()).describe("Nodes without job data."),
  timestamp: z.number(),
});
/** The answer of `GET /v1/jobs`: running jobs and those that a fault ended, the worst first. */
export interface JobList extends Shape<typeof jobListSchema> {}
