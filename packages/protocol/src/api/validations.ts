import { z } from "zod";
import { validationSchema } from "../messages/validation.ts";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";

export const validationAnswerSchema = answer("ValidationAnswer", "ringrift.validation/1", {
  node: z.string(),
  validation: validationSchema,
});
export interface ValidationAnswer extends Shape<typeof validationAnswerSchema> {}
