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
  failed: z.boolean().nullable().describe("Null where nothing says how it ended."),
  why: z.string().describe("Which rank went first, and how. Empty where unknown."),
  step: maybeNumber,
  loss: lossSchema.nullable(),
  checkpoint: savedStepSchema.nullable(),
  lostGpuHours: maybeNumber.describe(
    "Since the last checkpoint of a job that failed. Null is unknown: it marked no checkpoint.",
  ),
});
/** A job that has ended. */
export interface PastJob extends Shape<typeof pastJob> {}

export const pastJobListSchemaName = "ringrift.past-jobs/1";
export const pastJobListSchema = answer("PastJobList", pastJobListSchemaName, {
  jobs: z.array(pastJob).describe("The last one first."),
  timestamp: z.number(),
});
/** The answer of `GET /v1/past-jobs`: jobs that ended in the last 7 days. */
export interface PastJobList extends Shape<typeof pastJobListSchema> {}
