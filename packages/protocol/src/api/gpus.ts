import { z } from "zod";
import { jobOwnerSchema } from "../messages/node-job.ts";
import { gpuStatusSchema } from "../messages/node-report.ts";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";

const row = gpuStatusSchema.extend({
  node: z.string(),
  /** Whose work is on it; null is unknown. */
  jobs: z.array(jobOwnerSchema).nullable(),
  ageSeconds: z.number().nullable().describe("Age of these values."),
  lastError: z
    .object({ reason: z.string(), action: z.string(), at: z.number() })
    .nullable()
    .describe("The GPU's most recent kernel log error, or null."),
});
/** One GPU as its node last reported it. */
export interface GpuRow extends Shape<typeof row> {}

export const gpuListSchema = answer("GpuList", "ringrift.gpus/1", {
  gpus: z.array(row),
  /** A node without any GPU is in neither list. */
  unknownNodes: z.array(z.string()).describe("Nodes without GPU data."),
  timestamp: z.number(),
});
/** The answer of `GET /v1/gpus`. */
export interface GpuList extends Shape<typeof gpuListSchema> {}
