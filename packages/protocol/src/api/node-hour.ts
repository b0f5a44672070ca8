import { z } from "zod";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";

const times = z.array(z.number()).describe("Sample timestamps, oldest first.");
const values = z.array(z.number().nullable());

export const nodeHourSchema = answer("NodeHour", "ringrift.node-hour/1", {
  node: z.string(),
  gpus: z
    .array(
      z.object({ busId: z.string(), at: times, use: values, celsius: values, memory: values, watts: values }),
    )
    .describe("`use` and `memory` are in percent."),
  host: z
    .array(z.object({ name: z.string(), unit: z.string(), at: times, values }))
    .describe("Uses the same names and units as `GET /v1/history`."),
});
/** The answer of `GET /v1/nodes/{id}/hour`: every value as its check took it; null where the check had none. */
export interface NodeHour extends Shape<typeof nodeHourSchema> {}
