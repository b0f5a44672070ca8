import { z } from "zod";
import { verdicts } from "../messages/log-finding.ts";
import { jobOwnerSchema } from "../messages/node-job.ts";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";
import { jobArraySchema } from "./job-array.ts";
import { usageGroupings } from "./usage-classes.ts";

const hours = z
  .object({
    unknown: z.number().describe("No data, and the node is not known to be down or drained."),
    unavailable: z.number().describe("Node down, GPU faulty or node drained, and no job is using the GPU."),
    free: z.number().describe("Not allocated."),
    hung: z.number().describe("The job was judged stuck. Counted from its last progress."),
    idle: z.number().describe("Allocated to a job that does nothing with it."),
    inUse: z.number().describe("Everything else."),
  })
  .meta({ id: "UsageHours", description: "GPU-hours by class. Each GPU-second is in exactly one class." });

const lostWork = z
  .object({
    gpuHours: z
      .number()
      .nullable()
      .describe(
        "Null if no failed job marked a checkpoint, and a lower bound if only some did. Already included in the classes.",
      ),
    failedJobs: z.int().describe("Number of failed attempts."),
    withoutCheckpoint: z.int().describe("Failed attempts whose lost work is unknown."),
  })
  .meta({ id: "LostWork", description: "Work lost since the last checkpoint of failed jobs." });
export interface LostWork extends Shape<typeof lostWork> {}

const amounts = z.object({
  hours,
  gpuHours: z.number().describe("Sum of all classes. For a fault, it also includes the known lost work."),
  cost: z.number().nullable().describe("`gpuHours` times the price. Null without a price."),
  lostWork,
});
export interface UsageAmounts extends Shape<typeof amounts> {}

const row = amounts
  .extend({
    name: z.string().describe("Job, user, node ID or fault, for display."),
    job: jobOwnerSchema.optional().describe("With `by=job`."),
    incidents: z.int().optional().describe("With `by=fault`: how often it began in the period."),
    link: z.string().nullable().describe("Dashboard path, such as `/#/jobs/4711`. Null if there is no page."),
  })
  .meta({ id: "UsageRow" });
export interface UsageRow extends Shape<typeof row> {}

const loss = z.object({
  kind: z.enum(["idle", "hung", "lost_work", "fault"]),
  text: z.string().describe("Such as `Job 4711 held 16 idle GPUs for 31 hours`."),
  detail: z.string().describe("The job's owner, or the components of a fault's cost. Can be empty."),
  gpuHours: z.number(),
  cost: z.number().nullable(),
  link: z.string().describe("Dashboard path."),
});
export interface UsageLoss extends Shape<typeof loss> {}

const offender = z.object({
  node: z.string(),
  failures: z.int().describe("Jobs that failed first on this node."),
  jobs: z.int(),
  peerFailures: z.int(),
  peerJobs: z.int().describe("A job counts once for each of its nodes."),
  evidence: z.string().describe("Such as `5 of 7 jobs failed here, 1 of 20 elsewhere`."),
  command: z.string().describe("The recommended next step. Nothing is run automatically."),
  link: z.string().describe("Dashboard path."),
});
export interface RepeatOffender extends Shape<typeof offender> {}

export const usageNoteSchema = z.object({
  code: z
    .string()
    .describe(
      "`no_data`, `partial_period`, `partial_array`, `rounded_period`, `detail_dropped`, `stale`, `no_scheduler` or `scheduler_failed`. In a reliability report, also `older_records` or `partial_previous`.",
    ),
  text: z.string(),
});
export interface UsageNote extends Shape<typeof usageNoteSchema> {}

export const usageSchema = answer("Usage", "ringrift.usage/1", {
  from: z
    .number()
    .describe(
      "Start of the recorded time. Both ends are rounded down to the hour or, for older data, to the nearest UTC day.",
    ),
  to: z.number().describe("End of the recorded time in the period."),
  price: z.number().nullable().describe("Per GPU-hour, in any currency."),
  total: amounts.nullable().describe("The cluster, or the selected job. Null if nothing was recorded."),
  lostWork: z
    .array(lostWork.extend({ verdict: z.enum(verdicts).catch("unknown") }))
    .describe("By verdict. Empty with `job`."),
  losses: z.array(loss).describe("The 10 largest losses. A job's loss can also be part of a fault's."),
  repeatOffenders: z.array(offender).describe("Based on the 30 days before `to`."),
  stepSeconds: z.number().describe("Width of one point of `series`: an hour or a UTC day."),
  series: z.array(z.object({ at: z.number(), hours })).describe("Steps without records are omitted."),
  by: z.enum(usageGroupings).nullable(),
  rows: z.array(row).describe("Largest loss first, then most GPU-hours. Empty without `by` or `job`."),
  omittedRows: z.int().describe("Number of rows beyond `limit`."),
  notes: z.array(usageNoteSchema).describe("Limitations of this data."),
  array: jobArraySchema.optional().describe("Present if `job` is the ID of a Slurm job array."),
  timestamp: z.number(),
});
/** The response of `GET /v1/usage`. */
export interface Usage extends Shape<typeof usageSchema> {}
