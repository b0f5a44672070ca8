import { z } from "zod";
import type { Shape } from "../shape.ts";
import { answer, incompleteHistory } from "./answer.ts";

const series = z.object({
  name: z.string(),
  node: z.string().nullable().describe("Null for a cluster-wide series."),
  unit: z.string(),
  values: z.array(z.number().nullable()).describe("One average per step, starting at `from`."),
});

export const historyAnswerSchema = answer("HistoryAnswer", "ringrift.history/1", {
  from: z.number(),
  to: z.number(),
  stepSeconds: z.number(),
  series: z.array(series),
  incomplete: incompleteHistory,
});
/** The answer of `GET /v1/history`: averages over steps of whole minutes. */
export interface HistoryAnswer extends Shape<typeof historyAnswerSchema> {}
