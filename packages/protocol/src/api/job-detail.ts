import { z } from "zod";
import { faultSeverities } from "../faults/fault-severity.ts";
import type { Shape } from "../shape.ts";
import { stateTones } from "../words/state-text.ts";
import { answer } from "./answer.ts";
import { jobRowSchema, savedStepSchema } from "./jobs.ts";
import { liveHostSchema } from "./live-host.ts";

const maybeNumber = z.number().nullable();
const text = z.string();

const rank = z.object({
  node: text,
  rank: maybeNumber,
  pid: z.number(),
  pod: text.optional().describe("Only in a job of pods. Without the namespace."),
  gpu: maybeNumber.describe("The number that nvidia-smi shows. Null for none."),
  tone: z.enum(stateTones).describe("`ok`, or how the rank differs from the others."),
  doing: text.describe("Such as `loading data`. Empty where the rank does not say it."),
  doingSince: maybeNumber,
  isBusy: z.boolean().optional().describe("The rank is doing work while the job completes no steps."),
  process: text.describe("Such as `stopped`."),
  step: maybeNumber,
  ownSeconds: maybeNumber.describe("The part of a step in which it did not wait for others."),
  gpuUse: maybeNumber.describe("0 to 1."),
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
  to: maybeNumber.describe("Null while it lasts."),
});
/** A fault of a node while the job ran there. */
export interface JobFault extends Shape<typeof nodeFault> {}

const advice = z.object({ text, command: text.nullable() });
/** One thing to do, with the command for it. */
export interface JobAdvice extends Shape<typeof advice> {}

const withoutSteps = z.object({
  known: z.array(z.object({ tone: z.enum(stateTones), text })).describe("Each is a sentence or two."),
  hosts: z
    .array(liveHostSchema)
    .describe("At most 4 of its nodes, each with the GPUs of this job. Those that stand out come first."),
  moreHosts: z.number().describe("Further nodes with GPUs of it."),
  setup: z.array(advice).describe("What to do so that the job reports its steps."),
});

export const jobDetailSchemaName = "ringrift.job/1";
export const jobDetailSchema = answer("JobDetail", jobDetailSchemaName, {
  job: jobRowSchema,
  headline: z.object({
    tone: z.enum(stateTones),
    title: text.describe("Such as `Stuck for 3 min: rank 37 is stopped`."),
    more: z.array(text).describe("Further facts, each a few words."),
  }),
  ranks: z.array(rank).describe("The worst first."),
  points: z.array(point).describe("The last 30 minutes: time, step, steps a minute and loss."),
  checkpoints: z.array(savedStepSchema),
  faults: z.array(nodeFault),
  advice: z.array(advice),
  knownFrom: z.array(text).describe("Where these facts come from."),
  withoutSteps: withoutSteps
    .optional()
    .describe(
      "Only for a running job of which no rank reports steps. Its title goes on from the job's name.",
    ),
  timestamp: z.number(),
});
/** The answer of `GET /v1/jobs/{id}`. */
export interface JobDetail extends Shape<typeof jobDetailSchema> {}
