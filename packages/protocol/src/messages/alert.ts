import { z } from "zod";
import { faultSchema } from "../faults/fault.ts";
import type { Shape } from "../shape.ts";
import { alertResolutions } from "./resolution.ts";

/** `pending`: the fault has not lasted long enough yet. `resolved`: it is gone. */
export const alertStates = ["pending", "firing", "resolved"] as const;

export const resolutionFields = {
  resolution: z
    .enum(alertResolutions)
    .optional()
    .catch(undefined)
    .describe(
      "Why the alert resolved. `recovered`: the fault cleared. `repaired`: a repair cleared it, and the node passed its validation. `removed`: the alert no longer applies, but the fault may remain. `failed`, `restarted`, `ended`: the alert's job did so instead of resuming. Absent if an older version resolved it.",
    ),
  resolutionReason: z.string().max(1000).optional().describe("The resolution as a sentence."),
};

export const alertAutomationSchema = z
  .object({
    isHandling: z
      .boolean()
      .describe("True while an automatic repair or job restart is expected to resolve the alert."),
    isPlanned: z.boolean().optional().describe("True until the announced repair or restart has started."),
    isOverdue: z
      .boolean()
      .optional()
      .describe(
        "True if automation continues, but the node is stranded or a receiver's deadline has passed.",
      ),
    text: z
      .string()
      .max(1000)
      .describe("What automation will do and how to stop it, or why it will not act."),
  })
  .meta({ id: "AlertAutomation" });
export interface AlertAutomation extends Shape<typeof alertAutomationSchema> {}

export const alertConditionSchema = z
  .object({
    name: z
      .enum(["exposed", "capacity", "stranded"])
      .describe(
        "`exposed`: the faulty node can receive jobs. `capacity`: too many GPUs are out of service. `stranded`: the node is drained, and nothing is working on it.",
      ),
    text: z.string().max(1000).describe("The condition and its next step."),
  })
  .meta({ id: "AlertCondition" })
  .optional()
  .catch(undefined)
  .describe("The observed condition that has escalated the alert.");

/** What the leader has observed during an alert. It is replicated, so that no election restarts a clock. */
const observationSchema = z.object({
  /** Of its node. `idle`: out of service, and nothing is working on it. */
  state: z.enum(["exposed", "advancing", "idle"]).optional(),
  /** The time in that state. */
  seconds: z.number().optional(),
  /** The node was out of service before it became exposed. */
  wasContained: z.boolean().optional(),
  /** The time of the acknowledgement that existed when the state began. */
  earlierAck: z.number().optional(),
  /** For how long its nodes have exceeded the capacity limit, or `capacityLevel`. */
  capacitySeconds: z.number().optional(),
  /** The most multiples of the capacity limit that were out of service. */
  capacityLevel: z.number().optional(),
  /** The GPUs that have had its critical fault. */
  gpus: z.array(z.string()).optional(),
  /** How often it has become worse. Each time, it is notified again. */
  escalations: z.int().optional(),
  /** The time of an acknowledgement that no longer counts, because the alert has become worse since. */
  lapsedAck: z.number().optional(),
});
export interface AlertObservation extends Shape<typeof observationSchema> {}

export const recurrenceDays = 28;
export const recurrenceSchema = z
  .object({
    earlier: z.int().min(1).describe("Number of earlier alerts for this fault and component in 28 days."),
    lastSeconds: z.number().describe("Time from the resolution of the last one to the start of this one."),
  })
  .optional()
  .catch(undefined)
  .describe("Present if the fault has recurred.");

export const alertSchema = faultSchema.extend({
  /** 10 letters and digits, which people type. */
  id: z.string().regex(/^[a-z0-9]{10}$/),
  /** Null for an alert of the whole cluster. */
  node: z.string().max(200).nullable(),
  state: z.enum(alertStates),
  /** Seconds since 1970 when the fault began. No change of leader moves it. */
  since: z.int().min(0),
  /** The same by a clock that never jumps, for the rules. */
  ageSeconds: z.number().min(0),
  /** How long the fault was there, without its breaks. The rules compare it with their limit. */
  presentSeconds: z.number().min(0),
  /** Null while it is there. Time in which the node does not answer does not count. */
  goneSeconds: z.number().min(0).nullable(),
  /** How often the fault came back within 10 minutes, resolved alerts included. */
  returns: z.int().min(0),
  /** Id of the alert that caused this one, such as that of a node that is down. */
  explainedBy: z.string().max(20).nullable(),
  /** `ALERT_FIRING` was recorded for it, and `ALERT_RESOLVED` not yet. */
  told: z.boolean(),
  /** Id of its notification. Null where people need none, and in an old saved view. */
  notification: z.string().max(20).nullable().default(null),
  ...resolutionFields,
  /** The `bootTag` of the node when the fault was last confirmed. */
  boot: z.string().max(12).optional(),
  /** What may have reported the fault: the checks that were failing, or `:rule`. */
  sources: z.array(z.string().max(64)).max(8).optional(),
  /** The fault needs an inspection, and a reboot has cleared its evidence. False if it outlasted a reboot. */
  isHidden: z.boolean().optional(),
  /** Absent if no automatic action is enabled for it. */
  automation: alertAutomationSchema.optional().catch(undefined),
  /** Its age when it fired, from which deadlines count. Present only with `automation`. */
  firedAtAge: z.number().optional(),
  recurrence: recurrenceSchema,
  condition: alertConditionSchema,
  observed: observationSchema.optional().catch(undefined),
});

/** A fault that lasts, as the leader keeps it. `id` names this occurrence of it. */
export interface Alert extends Shape<typeof alertSchema> {}

/** For how long an alert with `automation` has been firing. The time stops while its fault is gone. */
export function firingSeconds({ ageSeconds, goneSeconds, firedAtAge = ageSeconds }: Alert): number {
  return Math.max(0, ageSeconds - (goneSeconds ?? 0) - firedAtAge);
}
