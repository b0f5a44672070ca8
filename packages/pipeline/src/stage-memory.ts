import type { Shape } from "@ringrift/protocol";
import { jobOwnerSchema, lossSchema } from "@ringrift/protocol/internal";
import { z } from "zod";
import { scanMemorySchema } from "./directory-freshness.ts";

/** The fields of the file that hold a time. */
export const stageTimes: readonly string[] = [
  "firstReportAt",
  "progressAt",
  "successAt",
  "failureAt",
  "newestDataAt",
  "stepAt",
  "lossAt",
  "scannedAt",
];

const time = z.number().nullable();
const stage = z.object({
  firstReportAt: z.number(),
  step: time,
  progressAt: time,
  successAt: time,
  failureAt: time,
  newestDataAt: time,
  /** Where its signals came from, where that was no report. Absent in older files, as is what follows. */
  source: z.string().optional(),
  /** When the last step and the last loss were reported. */
  stepAt: z.number().optional(),
  loss: lossSchema.optional(),
  lossAt: z.number().optional(),
  /** What went wrong last. */
  failure: z.string().optional(),
  /** Since the last success. */
  failuresInARow: z.int().min(0).optional(),
  /** The jobs that reported it, the last one first. */
  jobs: z.array(jobOwnerSchema).readonly().optional(),
  /** The last scan of its directory. */
  scan: scanMemorySchema.optional(),
});
/** When each kind of signal last came, in seconds since 1970; null is never. */
export interface StageMemory extends Shape<typeof stage> {}

/** The file in which the ages of the stages outlive a restart. */
export const stageMemorySchema = z.object({ version: z.literal(1), stages: z.record(z.string(), stage) });
export type PipelineMemory = Shape<typeof stageMemorySchema>["stages"];
