import { z } from "zod";
import { faultSchema } from "../faults/fault.ts";
import { alertStates } from "../messages/alert.ts";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";

const seconds = z.number();

const acknowledgement = z
  .object({ by: z.string().describe("Empty where nobody said it."), reason: z.string(), at: seconds })
  .meta({ id: "Acknowledgement" });
/** What an operator said of one alert. It ends with this occurrence of the alert. */
export interface Acknowledgement extends Shape<typeof acknowledgement> {}

export const silenceSchema = z
  .object({
    id: z.string(),
    node: z.string().optional().describe("In node, kind and label, `*` stands for any text."),
    kind: z.string().optional(),
    label: z.string().optional().describe("A label of the nodes, such as `rack=r12`."),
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
    node: z.string().nullable().describe("Null for an alert of the whole cluster."),
    state: z.enum(alertStates).describe("`pending`: the fault has not lasted long enough yet."),
    since: seconds.describe("When the fault began."),
    firesAt: seconds
      .optional()
      .describe(
        "When a pending one becomes an alert, if its fault lasts. Not given while another alert explains it.",
      ),
    resolvedAt: seconds.nullable().describe("Null until it is resolved."),
    quietSince: seconds
      .optional()
      .describe("When the fault went away. The alert ends after 10 minutes without it."),
    returns: z.number().describe("How often the fault came back."),
    explainedBy: z.string().nullable().describe("Id of the alert that caused this one. Null for none."),
    acknowledged: acknowledgement.nullable().describe("Null until somebody acknowledges it."),
    silenced: silenceSchema.nullable().describe("Null while no silence fits it."),
    told: z.array(message).optional().describe("Who got a message about it, and when the last one came."),
  })
  .meta({
    id: "AlertRow",
    description:
      "A fault that lasts, with what operators said of it. `kind` is a name that `/runbooks` of a server lists, and `action` says what to do next.",
  });
/** One alert as people and scripts see it. */
export interface AlertRow extends Shape<typeof alertRowSchema> {}

export const alertListSchemaName = "ringrift.alerts/1";
export const alertListSchema = answer("AlertList", alertListSchemaName, {
  alerts: z.array(alertRowSchema).describe("The worst first."),
  timestamp: seconds,
});
/** The answer of `GET /v1/alerts`: open alerts, and with `since` those resolved from then on. */
export interface AlertList extends Shape<typeof alertListSchema> {}

export const silenceListSchemaName = "ringrift.silences/1";
export const silenceListSchema = answer("SilenceList", silenceListSchemaName, {
  silences: z.array(
    silenceSchema.extend({ alerts: z.number().describe("Open alerts that it silences now.") }),
  ),
  timestamp: seconds,
});
/** The answer of `GET /v1/silences`, and of the calls that make and end one. */
export interface SilenceList extends Shape<typeof silenceListSchema> {}
