import { z } from "zod";
import { faultSeverities } from "../faults/fault-severity.ts";
import { nodeRunSchema } from "../messages/node-run.ts";
import type { Shape } from "../shape.ts";
import { adviceStepSchema } from "./advice.ts";
import { answer } from "./answer.ts";
import { jobRowSchema, savedStepSchema } from "./jobs.ts";
import { liveHostSchema } from "./live-host.ts";
import { stateTones } from "./state-tone.ts";

const maybeNumber = z.number().nullable();
const text = z.string();

const rank = z.object({
  node: text,
  rank: maybeNumber,
  pid: z.number(),
  pod: text.optional().describe("Pod name without the namespace. Kubernetes jobs only."),
  gpu: maybeNumber.describe("GPU index in nvidia-smi, or null."),
  tone: z.enum(stateTones).describe("`ok`, or the severity of the rank's anomaly."),
  doing: text.describe("Current activity, such as `loading data`. Empty if not reported."),
  doingSince: maybeNumber,
  isBusy: z.boolean().optional().describe("The rank is doing work while the job completes no steps."),
  process: text.describe("Process state, such as `stopped`."),
  step: maybeNumber,
  ownSeconds: maybeNumber.describe("Time per step, excluding time spent waiting for other ranks."),
  loaderShare: maybeNumber
    .optional()
    .describe("Recent share of time in the data loader, 0 to 1. Null if unknown."),
  gpuUse: maybeNumber.describe("GPU utilization, 0 to 1."),
  watts: maybeNumber,
  usualWatts: maybeNumber,
});
/** One rank of a job as people see it. */
export interface JobRank extends Shape<typeof rank> {}

const point = z.tuple([z.number(), maybeNumber, maybeNumber, maybeNumber]);
/** Time, step, steps a minute and loss. */
export type JobPoint = Shape<typeof point>;

const nodeFault = z.object({
  node: text,
  severity: z.enum(faultSeverities),
  summary: text,
  from: z.number(),
  to: maybeNumber.describe("Null while the fault is ongoing."),
});
/** A fault of a node while the job ran there. */
export interface JobFault extends Shape<typeof nodeFault> {}

/** One thing to do, with the command for it. */
export interface JobAdvice extends Shape<typeof adviceStepSchema> {}

const withoutSteps = z.object({
  known: z.array(z.object({ tone: z.enum(stateTones), text })).describe("Human-readable observations."),
  hosts: z
    .array(liveHostSchema)
    .describe("Up to 4 of the job's nodes with their GPUs, anomalous nodes first."),
  noLogReason: nodeRunSchema.shape.noLogReason.describe("Why the job's output gives no progress, if known."),
  moreHosts: z.number().describe("Number of omitted nodes."),
  setup: z.array(adviceStepSchema).describe("Instructions for enabling progress tracking."),
});

export const jobDetailSchema = answer("JobDetail", "ringrift.job/1", {
  job: jobRowSchema,
  headline: z.object({
    tone: z.enum(stateTones),
    title: text.describe("Such as `Stuck for 3 min: rank 37 is stopped`."),
    more: z.array(text).describe("Additional short details."),
  }),
  ranks: z.array(rank).describe("Most severe first."),
  points: z.array(point).describe("Samples from the last 30 minutes: time, step, steps per minute and loss."),
  checkpoints: z.array(savedStepSchema),
  faults: z.array(nodeFault),
  advice: z.array(adviceStepSchema),
  knownFrom: z.array(text).describe("Data sources."),
  withoutSteps: withoutSteps
    .optional()
    .describe(
      "Present only for a running job in which no rank reports steps. The title is then worded to follow the job name.",
    ),
  timestamp: z.number(),
});
/** The answer of `GET /v1/jobs/{id}`. */
export interface JobDetail extends Shape<typeof jobDetailSchema> {}
