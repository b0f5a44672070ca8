import { z } from "zod";
import type { Shape } from "../shape.ts";
import { requeuePolicySchema } from "./job-requeue.ts";

export const automationPauseSchema = z
  .object({ by: z.string(), reason: z.string(), at: z.number().describe("Unix timestamp.") })
  .meta({ id: "AutomationPause" });
export interface AutomationPause extends Shape<typeof automationPauseSchema> {}

export const recoveryPolicySchema = z
  .object({
    kinds: z.array(z.string()).describe("Fault kinds."),
    recovery: z.string().describe("`act` for automatic drain, or `repair` for automatic repair."),
    scope: z.string().describe("The nodes to which it applies, in words."),
    matched: z.int().optional().describe("Number of nodes that a limited policy currently matches."),
  })
  .meta({ id: "RecoveryPolicy" });
export interface RecoveryPolicy extends Shape<typeof recoveryPolicySchema> {}

export const automationSchema = z
  .object({
    pause: automationPauseSchema.nullable().describe("Null unless automation is paused."),
    policies: z.array(recoveryPolicySchema).describe("The actions that the leader's rules file enables."),
    requeue: requeuePolicySchema.optional(),
    obstacle: z
      .string()
      .optional()
      .describe("Present while a scheduler is not responding, so that actions fail."),
    warnings: z.array(z.string()).describe("Why the pause or the policies may not apply as shown."),
  })
  .meta({ id: "Automation" });
export interface Automation extends Shape<typeof automationSchema> {}
