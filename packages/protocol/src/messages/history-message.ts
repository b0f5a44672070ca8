import { z } from "zod";
import type { Shape } from "../shape.ts";

/** Most entries of one message. */
export const maxKnownStarts = 500;
export const maxSentEvents = 200;

const id = z.string().min(1).max(200);
const start = z.int().min(0);
const count = z.int().min(0);

const sentEvent = z.object({
  number: z.int().min(1),
  /** Seconds since 1970. */
  time: z.number(),
  /** The leader's; null when none is known. */
  epoch: z.string().max(40).nullable(),
  /** A reader may know fewer names than the emitter, so neither name nor data is checked. */
  name: z.string().min(1).max(100),
  data: z.record(z.string().max(100), z.unknown()),
});
/** One event. Its emitter, the start of the emitter and the number within it name it for ever. */
export interface RecordedEvent extends Shape<typeof sentEvent> {
  readonly emitter: string;
  readonly start: number;
}

const knownStart = z.object({ emitter: id, start, upTo: count });
/** Up to which number a program has all events of one start of an emitter. */
export interface KnownStart extends Shape<typeof knownStart> {}

const historyState = z.object({
  /** When the uninterrupted history begins; 0 for a database from an older version. */
  since: z.number(),
  /** Whether it begins with a loss, rather than with a new server. */
  isLoss: z.boolean(),
  /** True until the database has been filled from the other servers. */
  isPending: z.boolean(),
});
export interface HistoryState extends Shape<typeof historyState> {}

const storedStart = knownStart.extend({ time: z.number() });
/** The number and time of a start's last stored event. */
export interface StoredStart extends Shape<typeof storedStart> {}

export const historyMessageSchema = z.discriminatedUnion("type", [
  /** What the sender has. The other side answers with `events`, or with its own `have`. */
  z.object({
    type: z.literal("have"),
    starts: z.array(knownStart).max(maxKnownStarts),
    /** Requests `replica`, with the stored starts before this position. */
    repair: z.object({ listBefore: count.optional() }).optional(),
    replica: historyState
      .extend({ starts: z.array(storedStart).max(maxKnownStarts), next: count.nullable() })
      .optional(),
  }),
  /** All events of one start above `after` and up to `upTo` that are still stored. */
  z.object({
    type: z.literal("events"),
    /** The sender's clock, by which the times of the events are corrected. */
    sentAt: z.number(),
    emitter: id,
    start,
    after: count,
    upTo: count,
    events: z.array(sentEvent).max(maxSentEvents),
    /** The sender has more, and sends them once it hears `have` again. */
    more: z.boolean(),
  }),
]);
/** What programs say to one another about events, so that each server has all of them. */
export type HistoryMessage = Shape<typeof historyMessageSchema>;
