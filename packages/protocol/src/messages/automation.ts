import { z } from "zod";
import type { Shape } from "../shape.ts";
import { requeuePolicySchema } from "./job-requeue.ts";

export const automationPauseSchema = z
  .object({
    by: z.string(),
    reason: z.string(),
    at: z.number().describe("Unix timestamp."),
    until: z.number().optional().describe("Unix timestamp. Absent if the pause does not expire."),
  })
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

export const safetyLimitsSchema = z
  .object({
    maxDrainedRatio: z.number().describe("Share of nodes that can be drained automatically at once."),
    maxDrainedNodes: z.int().describe("Number of nodes that can be, whatever their share."),
    maxUnhealthyRatio: z
      .number()
      .describe("Share of unhealthy or offline nodes above which automation stops."),
    maxUnhealthyNodes: z.int().describe("Number of them that never stops it, whatever their share."),
    maxDrainsPerHour: z.int().describe("Also limits reboots, which are counted separately."),
    repeatDrainCount: z
      .int()
      .describe("A node stays drained after this many automatic drains in the window."),
    repeatDrainWindowSeconds: z.number(),
    undrainCooldownSeconds: z.number().describe("How long a manual undrain prevents an automatic drain."),
    leaderRebootDelaySeconds: z.number().describe("How long a new leader delays automatic reboots."),
  })
  .meta({ id: "SafetyLimits" });
export interface SafetyLimits extends Shape<typeof safetyLimitsSchema> {}

export const automationSchema = z
  .object({
    pause: automationPauseSchema.nullable().describe("Null unless automation is paused."),
    policies: z.array(recoveryPolicySchema).describe("The actions that the leader's rules file enables."),
    limits: safetyLimitsSchema.optional().describe("The leader's limits. Absent until it reports them."),
    requeue: requeuePolicySchema.optional(),
    obstacle: z
      .string()
      .optional()
      .describe("Present while a scheduler is not responding, so that actions fail."),
    warnings: z.array(z.string()).describe("Why the pause or the policies may not apply as shown."),
  })
  .meta({ id: "Automation" });
export interface Automation extends Shape<typeof automationSchema> {}
