import { eventLabel } from "@ringrift/presentation/internal";
import { type EventList, eventTitle, joinEvents, type ListedEvent } from "@ringrift/protocol";
import type { JSX } from "preact";
import { view } from "../address.ts";
import { Advice } from "../advice.tsx";
import { useAnswer } from "../ask.ts";
import { EventNode, eventNode, eventText, eventTone } from "../event-text.tsx";
import { Incomplete } from "../incomplete.tsx";
import { Sign } from "../sign.tsx";
import { type Column, Table } from "../table.tsx";
import { dateTimeText, timeText } from "../words.ts";
import { Page } from "./page.tsx";

const columns: readonly Column<ListedEvent>[] = [
  {
    name: "Time",
    value: ({ time }) => time,
    show: ({ time }) => <time title={dateTimeText(time, "second")}>{timeText(time)}</time>,
  },
  {
    name: "Event",
    value: ({ name }) => eventTitle(name),
    show: (event) => (
      <>
        <Sign tone={eventTone(event)} /> {eventLabel(event.name)}
      </>
    ),
    choice: true,
    optionText: eventLabel,
  },
  { name: "Node", value: (event) => eventNode(event) ?? "", show: (event) => <EventNode event={event} /> },
  { name: "Details", value: eventText, isText: true },
];

export function EventsPage(): JSX.Element {
  const { event = "" } = view.value.query;
  // The server filters before it limits. Coordinator events are titled as those of daemons.
  const names =
    event === ""
      ? ""
      : `&name=${encodeURIComponent(`${event},${event.replace(/^DAEMON_/, "COORDINATOR_")}`)}`;
  const answer = useAnswer<EventList>(`v1/events?limit=1000${names}`, 3);
  return (
    <Page title="Events" answer={answer}>
      <p class="dim">
        <Advice text="Showing up to the latest 1,000 events. For older events, run `ringrift events --since 7d`" />
      </p>
      <Incomplete of={answer.value} />
      <EventsTable events={answer.value?.events ?? []} />
    </Page>
  );
}

/** The newest first. Who searches wants each event; else a crash loop is one row. */
export function EventsTable({
  events,
  isPart = false,
}: {
  events: readonly ListedEvent[];
  isPart?: boolean;
}): JSX.Element {
  const isSearched = !isPart && Object.keys(view.value.query).length > 0;
  return (
    <Table
      isPart={isPart}
      label="events"
      columns={columns}
      rows={(isSearched ? events : joinEvents(events)).toReversed()}
      keyOf={({ seq }) => String(seq)}
      empty="No events yet."
    />
  );
}
