import { z } from "zod";
import type { Shape } from "../shape.ts";
import { answer, pageHeadline } from "./answer.ts";

export const receiverSettingsSchema = z.object({
  name: z.string().regex(/^[a-z0-9][a-z0-9-]{0,29}$/, "must be 1 to 30 lowercase letters, digits or hyphens"),
  type: z.string().max(30).describe("Such as `slack`, `pagerduty` or `email`."),
  /** It is a secret. */
  target: z.string().min(1).max(500).describe("A URL or an integration key."),
  severity: z.enum(["warning", "critical"]).describe("Minimum severity to send."),
  remindSeconds: z.number().min(300).nullable().describe("Reminder interval. Null disables reminders."),
  quiet: z
    .string()
    .max(20)
    .nullable()
    .describe("Quiet hours during which warnings are deferred, such as `22:00-07:00`."),
  /** Of these hours, and of the times in messages. */
  timeZone: z
    .string()
    .max(60)
    .nullable()
    .describe("IANA time zone, such as `Europe/Berlin`. Null uses the server's time zone."),
  besideAlertmanager: z
    .boolean()
    .describe("Also send to this receiver while an Alertmanager accepts alerts."),
  waitForAutomation: z
    .boolean()
    .optional()
    .describe("Withhold an alert while an automatic repair or job restart is handling it."),
  deadlineSeconds: z
    .number()
    .optional()
    .describe(
      "With `waitForAutomation`: the longest time to withhold an alert, from 60 s to 7 days. Default: 3600.",
    ),
});
/** Who gets messages about alerts, and which. */
export interface ReceiverSettings extends Shape<typeof receiverSettingsSchema> {}

/** A new receiver; what is left out follows from its type. */
export type NewReceiver = Pick<ReceiverSettings, "type" | "target"> & {
  readonly [Key in keyof ReceiverSettings]?: ReceiverSettings[Key] | undefined;
};

const advice = z.string().describe("Suggested fix if delivery fails.");

const row = receiverSettingsSchema
  .extend({
    /** `off`: on standby while an Alertmanager accepts alerts. `unknown`: this server has sent nothing yet. */
    state: z.enum(["works", "fails", "off", "unknown"]),
    answer: z.string().describe("The receiver's last response."),
    waiting: z.number().describe("Number of queued notifications."),
    title: z
      .string()
      .describe(
        "Display name: the receiver's name, or its type's title (such as `Email`) if it is named after the type.",
      ),
    advice: advice.optional(),
    lastMessageAt: z
      .number()
      .optional()
      .describe("Time of the last successful delivery known to this server, including tests."),
    isInFile: z
      .boolean()
      .optional()
      .describe("The receiver is defined in the rules file and can only be edited there."),
  })
  .meta({ id: "Receiver" });
/** A receiver, and whether messages reach it. */
export interface ReceiverRow extends Shape<typeof row> {}

export const receiverListSchema = answer("ReceiverList", "ringrift.receivers/1", {
  receivers: z.array(row),
  headline: pageHeadline.describe("Summary of the delivery status of all receivers."),
  replaced: z
    .object({
      hasNewTarget: z.boolean().describe("False if only its options or password have changed."),
    })
    .optional()
    .describe("Present if the request replaced a receiver of the same name."),
  timestamp: z.number(),
});
/** The answer of `GET /v1/receivers` and of the calls that change the list. It has no secrets. */
export interface ReceiverList extends Shape<typeof receiverListSchema> {}

export const receiverTestSchema = answer("ReceiverTest", "ringrift.receiver-test/1", {
  receiver: z.string(),
  ok: z.boolean(),
  answer: z.string().describe("The receiver's response, or the connection error."),
  advice: advice.optional(),
  sender: z.string().describe("The server that sent the notification."),
  milliseconds: z.number(),
});
/** The answer of `POST /v1/receivers/{name}/test`. */
export interface ReceiverTest extends Shape<typeof receiverTestSchema> {}

const field = z.object({
  name: z.string(),
  label: z.string(),
  example: z.string(),
  isOptional: z.boolean().optional(),
  isSecret: z
    .boolean()
    .optional()
    .describe("The value is never returned. Leave it empty in an update to keep it."),
});

const kind = z.object({
  type: z.string(),
  title: z.string(),
  needs: z.string().describe("Prerequisites."),
  hint: z.string().describe("Setup instructions."),
  fields: z.array(field).describe("Fields from which the server builds the target."),
  remindSeconds: receiverSettingsSchema.shape.remindSeconds,
  keepsList: z
    .boolean()
    .optional()
    .describe("Severity filters, quiet hours and reminders do not apply to this type."),
});
/** A type of receiver, and what people enter for one. */
export interface ReceiverKind extends Shape<typeof kind> {}

export const receiverKindsSchema = z
  .object({
    types: z.array(kind),
    example: z.array(z.string()).describe("Lines of an example notification, starting with the title."),
  })
  .meta({ id: "ReceiverTypes" });
/** The answer of `GET /v1/receiver-types`. */
export interface ReceiverKinds extends Shape<typeof receiverKindsSchema> {}
