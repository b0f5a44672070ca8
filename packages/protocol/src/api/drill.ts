import { z } from "zod";
import { type DrillName, drillNames, drillSeconds } from "../faults/drill.ts";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";

const seconds = z.number().min(drillSeconds.least).max(drillSeconds.most);
const drill = z.enum(drillNames as [DrillName, ...DrillName[]]);

export const drillOrderSchema = z
  .strictObject({ drill, seconds: seconds.default(drillSeconds.standard).describe("Duration of the drill.") })
  .meta({ id: "DrillOrder" });
/** The body of the calls that begin a drill. */
export interface DrillOrder extends Shape<typeof drillOrderSchema> {}

export const drillAnswerSchema = answer("DrillAnswer", "ringrift.drill/1", {
  drill,
  /** The alert has this node. */
  node: z.string(),
  subject: z.string().describe("Subject of the resulting alert, whose kind is `drill`."),
  summary: z.string(),
  kernelLine: z.string().describe("The simulated kernel log line."),
  seconds,
});
/** What the agent did. */
export interface DrillAnswer extends Shape<typeof drillAnswerSchema> {}
