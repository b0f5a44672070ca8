import { z } from "zod";
import { validationSchema } from "../messages/validation.ts";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";

export const validationAnswerSchema = answer("ValidationAnswer", "ringrift.validation/1", {
  node: z.string(),
  validation: validationSchema,
});
export interface ValidationAnswer extends Shape<typeof validationAnswerSchema> {}

export const validationListSchema = answer("ValidationList", "ringrift.validations/1", {
  validations: z.array(
    z.object({
      node: z.string(),
      isConnected: z.boolean().describe("If false, a validation without a result may no longer be running."),
      validation: validationSchema,
    }),
  ),
});
export interface ValidationList extends Shape<typeof validationListSchema> {}
