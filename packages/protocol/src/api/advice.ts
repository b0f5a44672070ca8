import { z } from "zod";
import { remedyStepTypes } from "../faults/remedy-step.ts";
import type { Shape } from "../shape.ts";

/**
 * - `inspect_job`, `resume_job`: apply only to the processes of the current attempt.
 * - `fix_job`: removes the cause before the next attempt.
 * - `restart_job`: kills a running job, or submits an ended one again.
 */
const jobStepTypes = ["inspect_job", "resume_job", "fix_job", "restart_job"] as const;

export const adviceStepSchema = z
  .object({
    type: z
      .enum([...remedyStepTypes, ...jobStepTypes, "wait", "save_evidence", "repair"])
      .optional()
      .catch(undefined)
      .describe("Absent if unknown."),
    text: z.string(),
    command: z.string().nullable(),
    isNext: z.boolean().optional().describe("True for the one step that is safe to take now."),
    audience: z
      .enum(["owner", "operator"])
      .optional()
      .catch(undefined)
      .describe("Job advice only. `owner`: the job's owner can take the step without an operator."),
    faultyNodes: z.array(z.string()).optional().describe("Job advice only: the nodes to drain or to avoid."),
    nodes: z
      .array(z.string())
      .optional()
      .describe("Present if the servers can perform the step: the nodes to which it applies."),
  })
  .meta({ id: "AdviceStep", description: "A recommended action." });
export interface AdviceStep extends Shape<typeof adviceStepSchema> {}
