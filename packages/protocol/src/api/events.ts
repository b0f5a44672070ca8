import { z } from "zod";
import type { Shape } from "../shape.ts";
import { answer, incompleteHistory } from "./answer.ts";

export const listedEventSchema = z
  .object({
    seq: z
      .number()
      .describe("Sequence number on the responding server or agent. Use `after=SEQ` to fetch later events."),
    emitter: z.string().describe("ID of the node that emitted the event."),
    start: z.number().describe("Start time of the emitter, as a Unix timestamp in milliseconds."),
    number: z.number().describe("The emitter's event counter, which resets when it restarts."),
    name: z.string(),
    time: z.number(),
    epoch: z.string().nullable(),
    data: z.record(z.string(), z.unknown()),
    cause: z
      .string()
      .optional()
      .describe(
        "For `JOB_ENDED` of a failed attempt: its `why` in `/v1/past-jobs`. `data` has only one node's evidence.",
      ),
  })
  .meta({ id: "ListedEvent" });
/** One event and its place in the log of the program that answers. */
export interface ListedEvent extends Shape<typeof listedEventSchema> {}

export const eventListSchema = answer("EventList", "ringrift.events/1", {
  /** In the order in which this program got them. */
  events: z.array(listedEventSchema),
  truncated: z.boolean().describe("True if `limit` omitted matching events."),
  incomplete: incompleteHistory,
  lastSeq: z.number().describe("`seq` of the newest event, or 0 if there are none."),
});
/** The answer of `GET /v1/events`. Data is not checked: the server may know more events. */
export interface EventList extends Shape<typeof eventListSchema> {}
