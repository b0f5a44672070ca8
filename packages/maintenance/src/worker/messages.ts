// core: pure
import type { Shape } from "@ringrift/protocol";
import {
  fabricStatusSchema,
  fabricStepSchema,
  schedulers,
  validationProgressSchema,
  validationResultSchema,
} from "@ringrift/protocol/internal";
import { z } from "zod";

export const maxText = 2000;
const text = z.string().max(maxText);

/** One request per connection, which `fabric_step` and `abort` may follow. Only a partner's IP address and TCP port become arguments. */
export const requestSchema = z.discriminatedUnion("type", [
  z.strictObject({ type: z.literal("inspect") }),
  z.strictObject({ type: z.literal("validate"), isFabricTest: z.literal(true).optional() }),
  z.strictObject({ type: z.literal("fabric_step"), step: fabricStepSchema }),
  z.strictObject({ type: z.literal("save_evidence"), alert: z.string().regex(/^[\w-]{1,20}$/) }),
  z.strictObject({ type: z.literal("reboot"), bootId: z.string().min(1).max(60) }),
  z.strictObject({ type: z.literal("abort"), reason: text }),
]);
export type Request = Shape<typeof requestSchema>;

/** The final response has the type of its request, or `error`. */
export const responseSchema = z.discriminatedUnion("type", [
  z.object({ type: z.literal("progress"), progress: validationProgressSchema }),
  z.object({ type: z.literal("fabric_status"), status: fabricStatusSchema }),
  /** From here on, the shutdown may close the connection. */
  z.object({ type: z.literal("rebooting") }),
  z.object({
    type: z.literal("inspect"),
    inspection: z.object({
      occupied: text.nullable(),
      scheduler: z.enum(schedulers).nullable(),
      hostsServer: z.boolean().nullable(),
      hasRebootCommand: z.boolean(),
    }),
  }),
  z.object({ type: z.literal("validate"), result: validationResultSchema }),
  z.object({ type: z.literal("save_evidence"), path: text }),
  z.object({ type: z.literal("reboot") }),
  z.object({ type: z.literal("error"), code: text, message: text, nextStep: text }),
]);
export type Response = Shape<typeof responseSchema>;
