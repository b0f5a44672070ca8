import { z } from "zod";
import { drainSchema } from "../messages/recovery.ts";
import { schedulers } from "../messages/scheduler-reading.ts";
import type { Shape } from "../shape.ts";
import { silenceSchema } from "./alerts.ts";
import { answer } from "./answer.ts";

const schedulerAccessSchema = z
  .object({
    scheduler: z.enum(schedulers),
    problem: z
      .string()
      .nullable()
      .describe("Why this server cannot drain nodes in the scheduler. Null if it can."),
    nextStep: z.string().nullable(),
    rebootWarnings: z
      .array(z.object({ problem: z.string(), nextStep: z.string(), preventsReboot: z.boolean().optional() }))
      .optional()
      .describe("Scheduler settings that affect automatic repairs. Absent unless repairs are enabled."),
    restartWarnings: z
      .array(z.object({ setting: z.string(), problem: z.string(), nextStep: z.string() }))
      .optional()
      .describe(
        "Scheduler settings that can prevent automatic job restarts. Absent while `requeue` is `off`.",
      ),
  })
  .meta({ id: "SchedulerAccess" });
/** Whether a server can drain nodes in a job scheduler. */
export interface SchedulerAccess extends Shape<typeof schedulerAccessSchema> {}

export const drainListSchema = answer("DrainList", "ringrift.drains/1", {
  schedulers: z.array(schedulerAccessSchema).describe("Schedulers detected on the responding server."),
  drains: z.array(drainSchema),
  timestamp: z.number(),
});
/** The answer of `GET /v1/drains`. */
export interface DrainList extends Shape<typeof drainListSchema> {}

export const drainWarningsSchema = z
  .array(z.string())
  .optional()
  .describe("What can still happen to the drained node, such as a reboot that was already requested.");

export const drainAnswerSchema = answer("DrainAnswer", "ringrift.drain/1", {
  node: z.string(),
  changed: z.boolean().describe("False if the node was already in the requested state."),
  drain: drainSchema.nullable().describe("Null if the node is in service."),
  canceledRepair: z.boolean().optional().describe("True if the drain canceled a repair."),
  warnings: drainWarningsSchema,
  unsilenced: z.boolean().optional().describe("True if the undrain ended the node's drain silence."),
  silence: silenceSchema
    .optional()
    .describe("After an undrain, a silence that still mutes all of the node's alerts."),
});
/** The answer of `POST /v1/nodes/{id}/drain` and `/undrain`. */
export interface DrainResponse extends Shape<typeof drainAnswerSchema> {}
