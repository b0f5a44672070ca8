import { z } from "zod";
import { faultSchema } from "../faults/fault.ts";
import {
  alertAutomationSchema,
  alertConditionSchema,
  alertStates,
  recurrenceSchema,
  resolutionFields,
} from "../messages/alert.ts";
import type { Shape } from "../shape.ts";
import { answer, incompleteHistory } from "./answer.ts";

const seconds = z.number();

const acknowledgement = z
  .object({ by: z.string().describe("Empty if no name was provided."), reason: z.string(), at: seconds })
  .meta({ id: "Acknowledgement" });
/** What an operator said of one alert. It ends with this occurrence of the alert. */
export interface Acknowledgement extends Shape<typeof acknowledgement> {}

export const silenceSchema = z
  .object({
    id: z.string(),
    node: z.string().optional().describe("`*` is a wildcard in node, kind and label."),
    kind: z.string().optional(),
    label: z.string().optional().describe("A node label, such as `rack=r12`."),
    by: z.string(),
    reason: z.string(),
    at: seconds,
    until: seconds,
  })
  .meta({ id: "Silence" });
/** Alerts for which an operator wants no messages for a while. All given fields must match. */
export interface Silence extends Shape<typeof silenceSchema> {}

const message = z.object({
  receiver: z.string(),
  at: seconds,
  /** `sending`: it was not taken yet. `over`: it said that the fault is over. */
  state: z.enum(["sending", "told", "over"]),
});
/** The last message about an alert to one receiver. */
export interface AlertMessage extends Shape<typeof message> {}

export const alertRowSchema = faultSchema
  .extend({
    /** Of this occurrence: `ringrift ack ID`. */
    id: z.string(),
    node: z.string().nullable().describe("Null for a cluster-wide alert."),
    state: z.enum(alertStates).describe("`pending`: the fault has not yet persisted for the alert delay."),
    since: seconds.describe("When the fault started."),
    firesAt: seconds
      .optional()
      .describe(
        "When a pending alert will fire if the fault persists. Absent while another alert inhibits it.",
      ),
    resolvedAt: seconds.nullable().describe("Null until the alert is resolved."),
    ...resolutionFields,
    quietSince: seconds
      .optional()
      .describe(
        "When a flapping fault last cleared. The alert resolves after 10 minutes without a recurrence.",
      ),
    returns: z.number().describe("Number of recurrences."),
    recurrence: recurrenceSchema,
    automation: alertAutomationSchema
      .optional()
      .describe("Absent if no automation is enabled for the alert, and while there is no leader."),
    condition: alertConditionSchema,
    explainedBy: z
      .string()
      .nullable()
      .describe("ID of the root-cause alert that inhibits this one, or null."),
    acknowledged: acknowledgement.nullable().describe("Null if not acknowledged."),
    silenced: silenceSchema.nullable().describe("Null if no silence matches."),
    told: z.array(message).optional().describe("Notified receivers and their last delivery times."),
  })
  .meta({
    id: "AlertRow",
    description:
      "A persistent fault, with its acknowledgement and silence. `kind` is a fault kind listed at `/runbooks`, and `action` is the recommended action.",
  });
/** One alert as people and scripts see it. */
export interface AlertRow extends Shape<typeof alertRowSchema> {}

export const alertListSchema = answer("AlertList", "ringrift.alerts/1", {
  alerts: z.array(alertRowSchema).describe("Most severe first."),
  truncated: z.boolean().optional().describe("True if older resolved alerts were omitted."),
  incomplete: incompleteHistory,
  timestamp: seconds,
});
/** The answer of `GET /v1/alerts`: open alerts, and with `since` those resolved from then on. */
export interface AlertList extends Shape<typeof alertListSchema> {}

export const silenceListSchema = answer("SilenceList", "ringrift.silences/1", {
  silences: z.array(
    silenceSchema.extend({ alerts: z.number().describe("Open alerts that currently match the silence.") }),
  ),
  warnings: z.array(z.string()).optional().describe("The parts of a new silence that match nothing."),
  timestamp: seconds,
});
/** The answer of `GET /v1/silences`, and of the calls that make and end one. */
export interface SilenceList extends Shape<typeof silenceListSchema> {}
