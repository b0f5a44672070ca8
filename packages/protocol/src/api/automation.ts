import { z } from "zod";
import { automationSchema } from "../messages/automation.ts";
import { drainSchema } from "../messages/recovery.ts";
import { repairSchema } from "../messages/repair.ts";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";
import { drainWarningsSchema } from "./drains.ts";

export const automationAnswerSchema = answer("AutomationAnswer", "ringrift.automation/1", {
  ...automationSchema.shape,
  repairs: z.array(repairSchema).describe("Repairs in progress, including paused and manual ones."),
});
export interface AutomationAnswer extends Shape<typeof automationAnswerSchema> {}

export const repairAnswerSchema = answer("RepairAnswer", "ringrift.repair/1", {
  node: z.string(),
  changed: z.boolean().describe("False if the node was already in the requested state."),
  drain: drainSchema
    .nullable()
    .describe("Its `manualRepair` describes the repair. Null if a cancellation left the drain unchanged."),
  warnings: drainWarningsSchema,
});
export interface RepairAnswer extends Shape<typeof repairAnswerSchema> {}
