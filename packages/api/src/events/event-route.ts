import { type EndpointsApp, routeAdder, wholeNumber } from "@ringrift/endpoints";
import { QueryError, StreamReaders, seconds, type Waker } from "@ringrift/endpoints/internal";
import type { EventLog, EventQuery } from "@ringrift/history";
import type { EventName } from "@ringrift/protocol";
import { type EventList, eventListSchema, toCloudEvent } from "@ringrift/protocol/internal";
import type { SSEStreamingApi } from "hono/streaming";
import { z } from "zod";
import type { Overview } from "../responses.ts";
import { positionAfter, resumeAfter, streamId } from "./event-position.ts";

type EventSource = Pick<Overview, "events" | "identity" | "withCauses">;

const maxEventStreams = 64;
const eventsPerPage = 1000;
const eventsPerWrite = 100;
const keepAliveMs = 15_000;
/** `JOB_OUTCOME` duplicates `JOB_ENDED`, and an inventory is not an incident. */
const onlyByName: readonly EventName[] = ["JOB_OUTCOME", "GPU_INVENTORY"];
/** These happen in a healthy cluster, or accompany an alert that has its own events. */
const routineNames: readonly EventName[] = [
  "HEALTH_CHECK_PASSED",
  "HEALTH_CHECK_FAILED",
  "NODE_SUSPECT",
  "NODE_UP",
  "NODE_LEFT",
  "NODE_RECOVERED",
  "COORDINATOR_HEALTHY",
  "DAEMON_STARTED",
  "DAEMON_STOPPED",
];

export function addEventRoute(app: EndpointsApp, { events, identity, withCauses }: EventSource): void {
  const readers = new StreamReaders(maxEventStreams);
  events.subscribe(() => readers.wake());
  const addRoute = routeAdder(app, "cluster");
  addRoute("GET /v1/events", {
    does: "Lists the most recent matching events, or those following `after`, oldest first.",
    role: "viewer",
    parameters: {
      after: wholeNumber(0).optional().describe("Return only events with a higher `seq`."),
      since: seconds.describe("Start of the time range, as a Unix timestamp."),
      until: seconds.describe("End of the time range, as a Unix timestamp."),
      node: "Filter by node.",
      name: "Comma-separated event names.",
      routine: z
        .enum(["true", "false"], "expected true or false")
        .optional()
        .describe(
          "`false` omits health check transitions, nodes and daemons that start or stop, and successful jobs.",
        ),
      limit: wholeNumber(1, eventsPerPage).optional().describe("Maximum number of events."),
      "Last-Event-ID": "Resume a stream after this event. Valid on any server.",
    },
    limits: { name: { characters: 4000, items: 200 } },
    answers: {
      200: {
        meaning: "With `Accept: text/event-stream`, new events are streamed as CloudEvents.",
        json: eventListSchema,
        texts: ["text/event-stream"],
      },
      503: "Too many open event streams.",
    },
    handle: async (
      { after, since, until, node, name, routine, limit = eventsPerPage, "Last-Event-ID": lastId },
      context,
    ) => {
      // The last sequence number is unknown until the log is open.
      await events.opened;
      const names = name?.split(",").filter((one) => one !== "");
      const isBrief = routine === "false";
      const exceptName = [...(names?.length ? [] : onlyByName), ...(isBrief ? routineNames : [])];
      const filter = { ...(names?.length && { names }), exceptName, exceptCleanExits: isBrief };
      const query = { after, since, until, node, ...filter, limit };
      if (context.req.header("accept")?.includes("text/event-stream") !== true) {
        const list = await listEvents(events, { ...query, signal: context.req.raw.signal });
        return { ...list, events: await withCauses(list.events) };
      }
      const resumed = lastId === undefined ? undefined : resumeAfter(lastId, identity.id, events.lastSeq);
      if (resumed === null)
        throw new QueryError(
          "Last-Event-ID",
          `Last-Event-ID is "${lastId?.slice(0, 50)}"; expected an event ID from this stream.`,
        );
      const first = since === undefined ? events.lastSeq : 0;
      const begin = after === undefined ? first : positionAfter(after, events.lastSeq);
      return readers.answer(context, (stream, waker) =>
        sendEvents({ events, identity, withCauses }, { ...query, after: resumed ?? begin }, stream, waker),
      );
    },
  });
}

async function listEvents(events: EventLog, query: EventQuery): Promise<EventList> {
  const { after, since, limit } = query;
  const found = await events.query({ ...query, limit: limit + 1 });
  const page = after === undefined ? found.slice(-limit) : found.slice(0, limit);
  // A full page of the newest events only covers the time since its first event.
  const from = after === undefined && found.length > limit ? page[0]?.time : (after ?? 0) / 1000;
  const incomplete = events.coverage.incomplete(Math.max(since ?? 0, from ?? 0));
  return {
    schema: "ringrift.events/1",
    events: page,
    truncated: found.length > limit,
    ...(incomplete !== undefined && { incomplete }),
    lastSeq: events.lastSeq,
  };
}

/**
 * Sends the events after `query.after`, then each new one, as CloudEvents. The log itself is the queue, so
 * nothing is buffered for a slow client.
 */
async function sendEvents(
  { events: log, identity, withCauses }: EventSource,
  query: EventQuery & { readonly after: number },
  stream: SSEStreamingApi,
  waker: Waker,
): Promise<void> {
  let { after } = query;
  let writtenAt = performance.now();
  while (!stream.aborted) {
    const { lastSeq } = log;
    const events = await log.query({ ...query, after, limit: eventsPerWrite });
    for (const event of await withCauses(events)) {
      after = event.seq;
      const data = JSON.stringify(toCloudEvent(event));
      await stream.writeSSE({ id: streamId(after, identity.id), event: event.name, data });
      writtenAt = performance.now();
    }
    if (events.length === eventsPerWrite) continue;
    // Skip the events that did not match the filter in later queries.
    after = Math.max(after, lastSeq);
    if (log.lastSeq <= after) await waker.sleep(keepAliveMs);
    // Proxies close idle connections, and only a write detects a disconnected client.
    if (performance.now() - writtenAt < keepAliveMs) continue;
    await stream.write(": waiting\n\n");
    writtenAt = performance.now();
  }
}
