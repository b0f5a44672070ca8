import { z } from "zod";
import { jobOwnerSchema } from "../messages/node-job.ts";
import { lossSchema } from "../messages/node-run.ts";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";
import { savedStepSchema } from "./jobs.ts";

const maybeNumber = z.number().nullable();

const pastJob = jobOwnerSchema.extend({
  startedAt: maybeNumber,
  endedAt: z.number(),
  nodes: z.array(z.string()),
  gpus: z.number(),
  failed: z.boolean().nullable().describe("Null if the outcome is unknown."),
  why: z.string().describe("The first rank to fail and its error. Empty if unknown."),
  step: maybeNumber,
  loss: lossSchema.nullable(),
  checkpoint: savedStepSchema.nullable(),
  lostGpuHours: maybeNumber.describe(
    "GPU-hours since a failed job's last checkpoint. Null if it reported no checkpoint.",
  ),
});
/** A job that has ended. */
export interface PastJob extends Shape<typeof pastJob> {}

export const pastJobListSchemaName = "ringrift.past-jobs/1";
export const pastJobListSchema = answer("PastJobList", pastJobListSchemaName, {
  jobs: z.array(pastJob).describe("Most recent first."),
  timestamp: z.number(),
});
/** The answer of `GET /v1/past-jobs`: jobs that ended in the last 7 days. */
export interface PastJobList extends Shape<typeof pastJobListSchema> {}
