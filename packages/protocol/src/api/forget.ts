import { z } from "zod";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";

export const forgetAnswerSchema = answer("ForgetAnswer", "ringrift.forget/1", {
  dryRun: z.boolean(),
  forgotten: z.array(z.string()).describe("IDs of the nodes that were forgotten, or would be in a dry run."),
  skipped: z
    .array(
      z.object({
        node: z.string(),
        cause: z.string().describe("`not_found`, `server`, `running`, `recently_seen` or `retired`."),
      }),
    )
    .describe("Nodes that match only a pattern are listed only if they are retired."),
});
/** The response of `POST /v1/nodes/forget`. */
export interface ForgetAnswer extends Shape<typeof forgetAnswerSchema> {}
