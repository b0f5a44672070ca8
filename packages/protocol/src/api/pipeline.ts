import { z } from "zod";
import { signalStates } from "../messages/check-report.ts";
import { stageFigures } from "../messages/node-report.ts";
import type { Shape } from "../shape.ts";

const known = z
  .boolean()
  .describe("False if no leader has evaluated the gate for 1 minute. The gate then fails open.");
const ageSeconds = z
  .number()
  .nullable()
  .describe("Time since the leader last evaluated the gate. Null if never.");

const stage = z.object({
  node: z.string(),
  stage: z.string(),
  state: z.enum(signalStates),
  reason: z.string(),
  ageSeconds: ageSeconds.optional().describe("Time since the stage's last signal. Null if never."),
  limitSeconds: z.number().optional().describe("The stage is overdue when a signal is older than this."),
  source: z.string().optional().describe("Signal source, such as `folder /data/exports`."),
  ...stageFigures,
  failure: z
    .object({ text: z.string(), ageSeconds: z.number() })
    .optional()
    .describe("The stage's most recent failure."),
});
/** One stage of the pipeline on one node. */
export interface StatusStage extends Shape<typeof stage> {}

export const statusPipelineSchema = z
  .object({
    state: z.enum(["running", "paused"]),
    known,
    reasons: z.array(z.string()).describe("Pause reasons, as `name` or `name:value`."),
    text: z.string().describe("Human-readable pause reasons. Empty if not paused."),
    unasked: z
      .boolean()
      .optional()
      .describe("True if the pause has no effect because no job has polled the gate in the last 10 minutes."),
    ageSeconds,
    stages: z.array(stage),
  })
  .meta({ id: "StatusPipeline" });
/** Whether the pipeline may run, and its stages. */
export interface StatusPipeline extends Shape<typeof statusPipelineSchema> {}

export const pipelineAnswerSchema = statusPipelineSchema
  .extend({ schema: z.literal("ringrift.pipeline/1") })
  .meta({ id: "PipelineAnswer" });
/** The answer of `GET /v1/pipeline`. */
export interface PipelineAnswer extends Shape<typeof pipelineAnswerSchema> {}

export const gateAnswerSchema = z
  .object({
    run: z.boolean(),
    known,
    reasons: z.array(z.string()).describe("Pause reasons, as `name` or `name:value`."),
    ageSeconds,
  })
  .meta({ id: "GateAnswer" });

export const stageRecordedSchema = z
  .object({
    stage: z.string(),
    recorded: z
      .boolean()
      .describe("False if a user's report has no identifiable job, or its rank has no step yet."),
    scope: z
      .enum(["stage", "job"])
      .optional()
      .describe("`job` if the caller can update only its own job's progress."),
  })
  .meta({ id: "StageRecorded" });
