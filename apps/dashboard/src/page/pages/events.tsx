import { type EventRow, eventLabel, eventRows, eventTitle } from "@ringrift/presentation/internal";
import type { ListedEvent } from "@ringrift/protocol";
import type { EventList } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { setQuery, view } from "../address.ts";
import { Advice } from "../advice.tsx";
import { useAnswer } from "../ask.ts";
import { EventNode, eventNode, eventText, eventTone } from "../event-text.tsx";
import { Incomplete } from "../incomplete.tsx";
import { EventMembers } from "../members.tsx";
import { Sign } from "../sign.tsx";
import { type Column, Table } from "../table.tsx";
import { dateTimeText, timeText } from "../words.ts";
import { Page } from "./page.tsx";

const columns: readonly Column<EventRow>[] = [
  {
    name: "Time",
    value: ({ time }) => time,
    show: ({ time }) => <time title={dateTimeText(time, "second")}>{timeText(time)}</time>,
  },
  {
    name: "Event",
    value: ({ name }) => `${eventLabel(name)} ${eventTitle(name)}`,
    show: (event) => (
      <>
        <Sign tone={eventTone(event)} /> {eventLabel(event.name)}
      </>
    ),
  },
  { name: "Node", value: (event) => eventNode(event) ?? "", show: (event) => <EventNode event={event} /> },
  {
    name: "Details",
    value: eventText,
    show: (row) => (
      <>
        {eventText(row)}
        <EventMembers row={row} />
      </>
    ),
    isText: true,
  },
];

export function EventsPage(): JSX.Element {
  const { event = "", q = "", show } = view.value.query;
  const isFiltered = event !== "" || q !== "";
  const showsAll = isFiltered || show === "all";
  // The server filters before it limits. Coordinator events are titled as those of daemons.
  const names =
    event === ""
      ? ""
      : `&name=${encodeURIComponent(`${event},${event.replace(/^DAEMON_/, "COORDINATOR_")}`)}`;
  const important = useAnswer<EventList>("v1/events?limit=1000&routine=false", showsAll ? 60 : 3);
  // Always loaded, because the type filter offers its types.
  const all = useAnswer<EventList>(`v1/events?limit=1000${names}`, showsAll ? 3 : 60);
  const answer = showsAll ? all : important;
  // The important events reach further back, and a search must not lose them.
  const lists = [important, all].flatMap(({ value }) => value?.events ?? []);
  const known = [...new Map(lists.map((each) => [each.seq, each])).values()].sort((a, b) => a.seq - b.seq);
  return (
    <Page title="Events" answer={answer}>
      <p class="dim">
        {showsAll
          ? "Routine events are included."
          : "Routine events are hidden, such as health check transitions and successful jobs."}{" "}
        {!isFiltered && (
          <button type="button" class="link" onClick={() => setQuery({ show: showsAll ? "" : "all" })}>
            {showsAll ? "Hide routine events" : "Show all events"}
          </button>
        )}
      </p>
      {answer.value?.truncated && (
        <p class="dim">
          <Advice text="Limited to the latest 1,000 events. For older events, run `ringrift events --since 7d`" />
        </p>
      )}
      <Incomplete of={answer.value} />
      <EventsTable
        events={isFiltered ? known : (answer.value?.events ?? [])}
        types={[...new Set(known.map(({ name }) => eventTitle(name)))].sort()}
        isUngrouped={showsAll}
      />
    </Page>
  );
}

/** Newest first. An incident or a crash loop is one row, unless `isUngrouped`. */
export function EventsTable(props: {
  events: readonly ListedEvent[];
  /** The options of the type filter. Without them, the table is part of a page and has no filters. */
  types?: readonly string[];
  isUngrouped?: boolean;
}): JSX.Element {
  const { events, types = [] } = props;
  return (
    <Table
      isPart={props.types === undefined}
      label="events"
      columns={columns}
      filters={[
        { name: "Event", values: ({ name }) => [eventTitle(name)], options: types, optionText: eventLabel },
      ]}
      rows={(props.isUngrouped ? events : eventRows(events)).toReversed()}
      keyOf={({ seq }) => String(seq)}
      empty="No events to show."
    />
  );
}
