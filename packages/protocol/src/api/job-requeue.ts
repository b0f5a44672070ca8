import { z } from "zod";
import { requeueRecordSchema } from "../messages/job-requeue.ts";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";

const coverage = z.object({
  state: z
    .enum(["covered", "not_covered", "off", "unknown"])
    .catch("unknown")
    .describe("`off`: the cluster does not restart jobs."),
  text: z.string(),
  advice: requeueRecordSchema.shape.advice.describe("What to add, or how to withdraw consent."),
});
/** Whether a running job would be restarted. */
export interface RequeueCoverage extends Shape<typeof coverage> {}

export const jobRequeueAnswerSchema = answer("JobRequeue", "ringrift.job-requeue/1", {
  coverage: coverage.nullable().describe("Null unless the job's ranks are running."),
  records: z
    .array(requeueRecordSchema)
    .describe("The latest decision about each interrupted attempt, oldest first."),
  incomplete: z.string().optional().describe("Why records may be missing."),
  timestamp: z.number(),
});
/** The response of `GET /v1/jobs/{id}/requeue`. */
export interface JobRequeueAnswer extends Shape<typeof jobRequeueAnswerSchema> {}
