import { z } from "zod";
import type { Shape } from "../shape.ts";

export const slowdownCauseSchema = z.object({
  kind: z.enum(["data_loader", "cpu_contention", "cpu_quota", "gpu_throttled", "node_fault"]),
  node: z.string().nullable().describe("Null if the cause spans several nodes."),
  rank: z.number().nullable().describe("Null unless exactly one rank is affected."),
  text: z.string().describe("Such as `rank 12 on gpu-07 is waiting for data`."),
  evidence: z.string(),
});

const cause = slowdownCauseSchema.extend({
  /** The affected ranks, if only a few stand out from the others. */
  ranks: z.array(z.object({ node: z.string(), pid: z.number() })),
  /** The usual value of its signal, for a server that has no baseline of its own. */
  usual: z.number().optional(),
  /** A related node fault that began with the slowdown. */
  fault: z.object({ node: z.string(), kind: z.string(), subject: z.string() }).optional(),
});
export interface SlowdownCause extends Shape<typeof cause> {}

export const jobSlowdownSchema = z.object({
  /** The job's key. */
  job: z.string(),
  since: z.number(),
  stepSeconds: z.number(),
  usualStepSeconds: z.number(),
  cause: cause.nullable(),
});
/** The leader replicates it, so that a restarted server does not take the lower speed for the usual one. */
export interface JobSlowdown extends Shape<typeof jobSlowdownSchema> {}
