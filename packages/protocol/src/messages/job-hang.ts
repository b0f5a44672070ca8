import { z } from "zod";
import type { Shape } from "../shape.ts";
import { jobOwnerSchema } from "./node-job.ts";

const text = z.string().max(200);

/** Not strict, so that later versions can add fields. Times are Unix timestamps. */
export const jobHangSchema = z.object({
  job: jobOwnerSchema,
  /** The node of the stalled rank, or else the job's first node. */
  nodeId: text.min(1),
  meeting: text.optional(),
  /** When progress stopped. */
  since: z.number(),
  detectedAt: z.number(),
  /** The last completed step. */
  step: z.number().nullable(),
  /** The job's steps proved it, all nodes were reporting, and no rank was stopped or had exited. */
  isConfirmed: z.boolean().optional(),
  /** The same, except that only the job's GPUs showed it. */
  isSuspected: z.boolean().optional(),
  stalled: z
    .object({
      rank: z.number().nullable(),
      pid: z.number(),
      state: z.enum(["running", "io_wait", "exited", "unreachable", "missing", "other"]).catch("other"),
      /** Such as `is blocked in the data loader`. It contains no text from the job. */
      why: text,
    })
    .nullable(),
});
/** The leader's diagnosis of a hang. */
export interface JobHang extends Shape<typeof jobHangSchema> {}
