// core: pure
import type { ListedEvent, RecordedEvent } from "@ringrift/protocol";
import type { EventFilter, EventQuery } from "../event-store.ts";

/** Whether somebody who asks so gets this event. */
export function fitsFilter({ name, time, data }: RecordedEvent, filter: EventFilter): boolean {
  const { node, names, since, until } = filter;
  return (
    (node === undefined || data.nodeId === node) &&
    (names === undefined || names.includes(name)) &&
    ![filter.exceptName].flat().includes(name) &&
    !(filter.exceptCleanExits && name === "JOB_ENDED" && data.failed === false) &&
    (filter.kind === undefined || data.kind === filter.kind) &&
    (since === undefined || time >= since) &&
    (until === undefined || time <= until)
  );
}

/** The events that a query asks for, of a list in the order of `seq`. */
export function findEvents(events: readonly ListedEvent[], query: EventQuery): readonly ListedEvent[] {
  const { after, limit } = query;
  const fitting = events.filter((event) => fitsFilter(event, query));
  if (after === undefined) return fitting.slice(-limit);
  return fitting.filter(({ seq }) => seq > after).slice(0, limit);
}
