// core: pure
import type { HistoryMessage, KnownStart, RecordedEvent } from "@ringrift/protocol";
import { maxSentEvents } from "@ringrift/protocol/internal";

export type Have = Extract<HistoryMessage, { type: "have" }>;
export type EventPage = Extract<HistoryMessage, { type: "events" }>;

/** Event times are not corrected for a smaller clock offset. */
const sameClockSeconds = 5;
/** A page must fit into one frame. */
const maxDataLength = 100_000;
/** No valid event is larger, and such events would fill the disks of all servers. */
const maxEventLength = 8_000;

/** The message for as many of the events after a bound as fit into a frame. Null without events. */
export function pageOf(
  { emitter, start, upTo: after }: KnownStart,
  found: readonly RecordedEvent[],
  sentAt: number,
): EventPage | null {
  let length = 0;
  const end = found.findIndex((event, index) => {
    length += JSON.stringify(event.data).length;
    return index > 0 && length > maxDataLength;
  });
  const events = (end === -1 ? found : found.slice(0, end)).map(({ number, time, epoch, name, data }) => ({
    number,
    time,
    epoch,
    name,
    data,
  }));
  const last = events.at(-1);
  if (last === undefined) return null;
  const more = found.length === maxSentEvents || events.length < found.length;
  return { type: "events", sentAt, emitter, start, after, upTo: last.number, events, more };
}

/** The valid events of a message, with times on the receiver's clock. */
export function eventsOf({ emitter, start, upTo, events, sentAt }: EventPage, now: number): RecordedEvent[] {
  const ahead = Math.abs(now - sentAt) < sameClockSeconds ? 0 : now - sentAt;
  return events
    .filter(({ number, data }) => number <= upTo && JSON.stringify(data).length <= maxEventLength)
    .map((event) => ({ ...event, emitter, start, time: event.time + ahead }));
}
