import { z } from "zod";
import type { Shape } from "../shape.ts";
import { answer, pageHeadline } from "./answer.ts";

export const receiverSettingsSchema = z.object({
  name: z.string().regex(/^[a-z0-9][a-z0-9-]{0,29}$/, "not 1 to 30 lower-case letters, digits and -"),
  type: z.string().max(30).describe("Such as `slack`, `pagerduty` or `email`."),
  /** It is a secret. */
  target: z.string().min(1).max(500).describe("A URL, or the key of a service."),
  severity: z.enum(["warning", "critical"]).describe("Alerts that are less severe are not sent."),
  remindSeconds: z.number().min(300).nullable().describe("Null for no reminders."),
  quiet: z.string().max(20).nullable().describe("Hours in which warnings wait, such as `22:00-07:00`."),
  /** Of these hours, and of the times in messages. */
  timeZone: z.string().max(60).nullable().describe("Such as `Europe/Berlin`. Null is the server's own."),
  besideAlertmanager: z
    .boolean()
    .describe("True for one that gets messages although an Alertmanager sends them too."),
});
/** Who gets messages about alerts, and which. */
export interface ReceiverSettings extends Shape<typeof receiverSettingsSchema> {}

/** A new receiver; what is left out follows from its type. */
export type NewReceiver = Pick<ReceiverSettings, "type" | "target"> & {
  readonly [Key in keyof ReceiverSettings]?: ReceiverSettings[Key] | undefined;
};

const advice = z.string().describe("What to do where it fails.");

const row = receiverSettingsSchema
  .extend({
    /** `off`: an Alertmanager sends the messages. `unknown`: this server has sent nothing yet. */
    state: z.enum(["works", "fails", "off", "unknown"]),
    answer: z.string().describe("What it answered last."),
    waiting: z.number().describe("Messages that wait."),
    // Older servers do not tell the rest.
    title: z
      .string()
      .optional()
      .describe("What people call it: its name, or for that of its type such as `E-mail`."),
    advice: advice.optional(),
    lastMessageAt: z
      .number()
      .optional()
      .describe("When it last took a message, a test too, as far as this server knows."),
    isInFile: z.boolean().optional().describe("The rules file names it, so it is changed there."),
  })
  .meta({ id: "Receiver" });
/** A receiver, and whether messages reach it. */
export interface ReceiverRow extends Shape<typeof row> {}

export const receiverListSchemaName = "ringrift.receivers/1";
export const receiverListSchema = answer("ReceiverList", receiverListSchemaName, {
  receivers: z.array(row),
  headline: pageHeadline.optional().describe("Whether people hear of a fault, by all receivers."),
  timestamp: z.number(),
});
/** The answer of `GET /v1/receivers` and of the calls that change the list. It has no secrets. */
export interface ReceiverList extends Shape<typeof receiverListSchema> {}

export const receiverTestSchemaName = "ringrift.receiver-test/1";
export const receiverTestSchema = answer("ReceiverTest", receiverTestSchemaName, {
  receiver: z.string(),
  ok: z.boolean(),
  answer: z.string().describe("What the receiver answered, or why there was no answer."),
  advice: advice.optional(),
  sender: z.string().describe("The server that sent the message."),
  milliseconds: z.number(),
});
/** The answer of `POST /v1/receivers/{name}/test`. */
export interface ReceiverTest extends Shape<typeof receiverTestSchema> {}

const field = z.object({
  name: z.string(),
  label: z.string(),
  example: z.string(),
  isOptional: z.boolean().optional(),
  isSecret: z.boolean().optional().describe("No answer holds it. Left empty in a change, it stays as it is."),
});

const kind = z.object({
  type: z.string(),
  title: z.string(),
  needs: z.string().describe("What to have ready."),
  hint: z.string().describe("Where to get that, and what to know first."),
  fields: z.array(field).describe("Of which the server makes the target."),
  remindSeconds: receiverSettingsSchema.shape.remindSeconds,
  keepsList: z
    .boolean()
    .optional()
    .describe("It gets all alerts or none: severity, quiet hours and reminders do not apply."),
});
/** A type of receiver, and what people enter for one. */
export interface ReceiverKind extends Shape<typeof kind> {}

export const receiverKindsSchema = z
  .object({
    types: z.array(kind),
    example: z.array(z.string()).describe("The lines of a message, the title first."),
  })
  .meta({ id: "ReceiverTypes" });
/** The answer of `GET /v1/receiver-types`. */
export interface ReceiverKinds extends Shape<typeof receiverKindsSchema> {}
