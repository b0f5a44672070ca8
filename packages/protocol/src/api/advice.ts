import { z } from "zod";
import { remedyStepTypes } from "../faults/remedy-step.ts";
import type { Shape } from "../shape.ts";

export const adviceStepSchema = z
  .object({
    type: z
      .enum([...remedyStepTypes, "wait", "save_evidence", "repair"])
      .optional()
      .catch(undefined)
      .describe("Absent in the responses of versions up to 0.3.0."),
    text: z.string(),
    command: z.string().nullable(),
    isNext: z.boolean().optional().describe("True for the one step that is safe to take now."),
    nodes: z
      .array(z.string())
      .optional()
      .describe("Present if the servers can perform the step: the nodes to which it applies."),
  })
  .meta({ id: "AdviceStep", description: "A recommended action." });
export interface AdviceStep extends Shape<typeof adviceStepSchema> {}
