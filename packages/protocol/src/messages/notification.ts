import { z } from "zod";
import { faultSchema } from "../faults/fault.ts";
import { faultSeverities } from "../faults/fault-severity.ts";
import type { Shape } from "../shape.ts";
import { resolutionFields } from "./alert.ts";

/**
 * `told`: the message has arrived. `ended`: so has the one that it is over. Otherwise a message is
 * on its way.
 */
const deliveryStates = ["sending", "told", "updating", "ending", "ended"] as const;
export type DeliveryState = (typeof deliveryStates)[number];

const count = z.int().min(0);
const seconds = z.number().min(0);

const delivery = z.object({
  receiver: z.string().max(40),
  state: z.enum(deliveryStates),
  /** What the last message said: how many nodes, and how severe. */
  nodes: count,
  severity: z.enum(faultSeverities),
  /** Age of the notification when this state began. */
  at: seconds,
  /** Which message to this receiver it is, from 1 on. Absent in an old saved view. */
  number: count.optional(),
  /** A short hash of the receiver's target. Absent in an old saved view. */
  targetTag: z.string().max(20).optional(),
});
/** What one receiver got. */
export interface Delivery extends Shape<typeof delivery> {}

export const maxMemberTextLength = 200;

const sent = z.array(z.tuple([delivery.shape.receiver, seconds])).max(20);

const groupMember = faultSchema
  .pick({ kind: true, subject: true, severity: true, summary: true, parts: true, user: true })
  .extend({
    /** The alert's ID. */
    id: z.string().max(20),
    node: z.string().max(200).nullable(),
    state: z.enum(["firing", "resolved"]),
    /** Silenced or acknowledged, now or when it resolved. */
    isMuted: z.boolean(),
    /** The receivers that got it at this severity and number of parts, with the notification's age at the last delivery. */
    sent,
    /** The receivers that got its cause instead. */
    inhibitedFor: z.array(delivery.shape.receiver).optional(),
    /** The receivers that are waiting for automation. */
    withheldFrom: z.array(delivery.shape.receiver).optional(),
    /** Its notification promises an automatic action, and must be corrected if that is abandoned. */
    isPromised: z.boolean().optional(),
    /** The entries that a correction took out of `sent`. They return if automation resumes before it is delivered. */
    promisedTo: sent.optional(),
    /** Why automation stopped handling it. From then on, it is withheld from no receiver. */
    escalation: z.string().max(1000).optional(),
    /** Its alert's `observed.escalations` when it was last due. */
    escalations: count.optional(),
    ...resolutionFields,
  });
/** An alert in the notification log. The entry outlives the alert, until receivers have its resolution. */
export interface GroupMember extends Shape<typeof groupMember> {}

/** All but its text, which is that of a fault. */
export const notificationFields = z.object({
  /** Id of its first alert. */
  id: z.string().max(20),
  /** Node of the alert that gives the text; null for what concerns the cluster. */
  node: z.string().max(200).nullable(),
  /** When the first fault began, in seconds since 1970. */
  since: seconds,
  ageSeconds: seconds,
  /** Its age when the last alert was added. */
  grownAt: seconds,
  /** How many nodes it is about, and up to 5 of their names. */
  nodes: count,
  names: z.array(z.string().max(200)).max(5),
  /** How long the fault was there, so far or in the end. */
  lastedSeconds: seconds,
  isOver: z.boolean(),
  deliveries: z.array(delivery).max(20),
  /** Its names at services that keep incidents. The end closes all of them. */
  incidents: z.array(z.string().max(700)).max(5).optional(),
});
export const notificationSchema = faultSchema.extend({
  ...notificationFields.shape,
  /** The notification log. The leader reconstructs it for a view that 0.2.0 or earlier saved. */
  members: z.array(groupMember).optional().catch(undefined),
  /** How many resolved members were dropped to bound the log. */
  droppedMembers: count.optional(),
});
/**
 * The messages to people about one cause. The leader shares them, so that the next one can go on.
 */
export interface Notification extends Shape<typeof notificationSchema> {}
