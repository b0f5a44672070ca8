// What the leader replicates about notifications to job owners. Times are Unix timestamps.
import { z } from "zod";
import { adviceStepSchema } from "../api/advice.ts";
import type { Shape } from "../shape.ts";

/** In display order. */
export const ownerEventTypes = [
  "hang",
  "invalid_loss",
  "slow",
  "crash_loop",
  "failed",
  "requeue_scheduled",
  "requeue_postponed",
  "not_requeued",
  "requeued",
  "restarted",
  "ended",
  "resumed",
] as const;

/** The events that last while a job runs, with their fault kinds. */
export const ownerProblemKinds: Readonly<Partial<Record<OwnerEvent["type"], string>>> = {
  hang: "job_stuck",
  invalid_loss: "loss_invalid",
  slow: "job_slow",
};

const time = z.number();

const ownerEvent = z.object({
  type: z.enum(ownerEventTypes).catch("failed"),
  /** As `ringrift job` accepts it. */
  job: z.string(),
  name: z.string(),
  array: z.string().optional(),
  at: time,
  summary: z.string(),
  /** Replaces a long summary in a subject line. */
  title: z.string().optional(),
  verdict: z.string().optional(),
  /** Equal for events that one example can represent. */
  cause: z.string(),
  details: z.array(z.string()),
  advice: z.array(adviceStepSchema),
});
/** What happened to one job. */
export interface OwnerEvent extends Shape<typeof ownerEvent> {}

const eventGroup = z.object({
  latest: ownerEvent,
  count: z.number(),
  /** The first few. */
  jobs: z.array(z.string()),
  /** When the first and the last event were queued. */
  firstAt: time,
  lastAt: time,
  /** It holds events of other causes too, because there were too many groups. */
  isMixed: z.boolean().optional(),
});
/** Events of one type and cause. */
export interface OwnerEventGroup extends Shape<typeof eventGroup> {}

const ownerQueueSchema = z.object({
  user: z.string(),
  /** The failed attempts that were queued: a hash of the job, the start and the end. */
  seen: z.array(z.tuple([z.string(), time, time])),
  /** Attempts that ended up to this time were dropped from `seen`. */
  seenUntil: time,
  /** The hangs, invalid losses and slowdowns that were queued, and whose outcome was not. */
  open: z.array(
    ownerEvent
      .pick({ type: true, job: true, name: true, array: true })
      .extend({ subject: z.string(), since: time, goneAt: time.optional() }),
  ),
  pending: z.array(eventGroup),
  /** The notification that is being delivered. Its content no longer changes. */
  outgoing: z.object({ at: time, groups: z.array(eventGroup), wasAttempted: z.boolean() }).nullable(),
  /** Recently notified arrays, sweeps and restart loops. */
  series: z.array(z.object({ key: z.string(), events: z.number(), at: time, holdSeconds: z.number() })),
  /** The notifications of the last hour. */
  sentAt: z.array(time),
});
export interface OwnerQueue extends Shape<typeof ownerQueueSchema> {}

export const ownerStateSchema = z.object({
  /** When the owner receiver was added. Null after its removal. */
  since: time.nullable(),
  deliveredAt: time.optional(),
  queues: z.array(ownerQueueSchema),
});
export interface OwnerState extends Shape<typeof ownerStateSchema> {}
