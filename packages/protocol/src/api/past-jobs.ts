import { z } from "zod";
import { verdicts } from "../messages/log-finding.ts";
import { jobOwnerSchema } from "../messages/node-job.ts";
import { lossSchema } from "../messages/node-run.ts";
import type { Shape } from "../shape.ts";
import { adviceStepSchema } from "./advice.ts";
import { answer, incompleteHistory } from "./answer.ts";
import { jobArraySchema } from "./job-array.ts";
import { attemptOutcomeSchema, savedStepSchema, userFilterSchema } from "./jobs.ts";

const maybeNumber = z.number().nullable();

const diagnosis = z
  .object({
    verdict: z.enum(verdicts).catch("unknown"),
    summary: z.string().describe("The cause, such as `CUDA out of memory`."),
    kind: z
      .string()
      .optional()
      .describe("Equal for failures with the same cause. Values can change between versions."),
    rank: maybeNumber.describe("The first failing rank. Null if the evidence does not identify one."),
    node: z.string().nullable().describe("The node on which the failure began. Null if unknown."),
    evidence: z.array(z.string()).describe("Most decisive first. Contains no text from the job's output."),
    // Not a reference, because clients generated from the released API description have these fields inline.
    advice: z.array(z.object(adviceStepSchema.shape)).describe("The steps that still apply."),
  })
  .meta({ id: "JobDiagnosis", description: "Why a job failed." });
export interface JobDiagnosis extends Shape<typeof diagnosis> {}

const pastJob = jobOwnerSchema.extend({
  startedAt: maybeNumber,
  endedAt: z.number(),
  nodes: z.array(z.string()),
  gpus: z.number(),
  failed: z.boolean().nullable().describe("Null if the outcome is unknown."),
  outcome: attemptOutcomeSchema,
  why: z.string().describe("The first rank to fail and its error. Empty if unknown."),
  step: maybeNumber,
  loss: lossSchema.nullable(),
  checkpoint: savedStepSchema.nullable(),
  log: z
    .object({ epoch: maybeNumber.describe("Null unless `step` restarts in each epoch or is unknown.") })
    .optional()
    .describe("Present if the step, loss and checkpoint come from the job's log."),
  lostGpuHours: maybeNumber.describe(
    "GPU-hours since a failed job's last checkpoint. Null if it reported no checkpoint.",
  ),
  restarts: z
    .number()
    .optional()
    .describe("Restarts after a failure or preemption, up to this attempt. Absent for a first attempt."),
  restartsWithoutProgress: z
    .number()
    .optional()
    .describe("Consecutive restarts, up to this attempt, that failed without progress. Absent if none."),
  isRequeued: z.boolean().optional().describe("True if Slurm requeued the job after this attempt."),
  hungSince: z.number().optional().describe("When progress stopped, if the attempt ended during a hang."),
  diagnosis: diagnosis.optional().describe("Present if the job failed, or was preempted or evicted."),
});
/** A job that has ended. */
export interface PastJob extends Shape<typeof pastJob> {}

export const pastJobListSchema = answer("PastJobList", "ringrift.past-jobs/1", {
  jobs: z.array(pastJob).describe("One entry per attempt, most recent first."),
  user: userFilterSchema,
  truncated: z.boolean().describe("True if older matching jobs may have been omitted."),
  incomplete: incompleteHistory,
  recordedSince: z.number().optional().describe("When the history begins, if within the last 30 days."),
  array: jobArraySchema.optional().describe("Present if `job` is the ID of a Slurm job array."),
  timestamp: z.number(),
});
/** The answer of `GET /v1/past-jobs`: jobs that ended in the last 30 days. */
export interface PastJobList extends Shape<typeof pastJobListSchema> {}
