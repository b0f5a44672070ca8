import { schedulerOf } from "@ringrift/cluster-monitor";
import { type EndpointsApp, routeAdder, StreamReaders } from "@ringrift/endpoints";
import {
  type JobRow,
  liveAlertsSchema,
  liveHomeSchema,
  liveNodePageSchema,
  liveNodesSchema,
  liveSummarySchema,
  type NodeHealth,
  type Scheduler,
} from "@ringrift/protocol";
import type { Overview } from "../../overview.ts";
import { unknownNode } from "../routes.ts";
import { alertsUnknown } from "./live-alerts.ts";
import { LiveFeed } from "./live-feed.ts";
import { withSharedLabels } from "./shared-label.ts";

const mostReaders = 64;
/** A reader that gets nothing for some of these knows that the server does not answer. */
const sendMs = 1000;
/** Changes may come many at a time. */
const gapMs = 50;
/** After looking at all nodes comes so many times its duration without one. */
const idlePerLook = 20;

/** Does the work when it is asked to, but no more often than its cost allows, unless that is forced. */
function throttle(work: () => void): (isForced?: boolean) => void {
  let againAt = 0;
  return (isForced = false) => {
    const from = performance.now();
    if (from < againAt && !isForced) return;
    work();
    const now = performance.now();
    againAt = now + Math.max(sendMs * 0.9, (now - from) * idlePerLook);
  };
}

/** Adds the routes of what the page shows: a stream that goes on where a reader was, and one node. */
export function addLiveRoute(app: EndpointsApp, overview: Overview): void {
  const feed = new LiveFeed(String(Math.round(overview.identity.startedAtSeconds * 1000)));
  const readers = new StreamReaders(mostReaders);
  let scheduler: Scheduler | null = null;
  let nodes: readonly NodeHealth[] = [];
  let jobs: readonly JobRow[] = [];
  const lookAtNodes = throttle(() => {
    nodes = overview.shownFleet();
    feed.takeNodes(nodes);
    scheduler = schedulerOf(nodes);
  });
  const lookAtJobs = throttle(() => {
    const found = overview.home();
    feed.takeHome(found.home);
    jobs = found.jobs;
  });
  const takeSummary = (): void => {
    const summary = overview.live(scheduler, jobs);
    feed.takeSummary({ ...summary, needs: withSharedLabels(summary.needs, nodes) });
  };
  let summaryIsNew = false;
  overview.onDecision(() => {
    if (readers.count === 0 || summaryIsNew) return;
    summaryIsNew = true;
    setTimeout(() => {
      summaryIsNew = false;
      takeSummary();
      readers.wake();
    }, gapMs).unref();
  });

  const addRoute = routeAdder(app, "cluster", { NODE_UNKNOWN: { status: 404, title: "Node not found" } });
  addRoute("GET /v1/live/nodes/:id", {
    does: "Returns the dashboard data for a node.",
    role: "viewer",
    parameters: { id: "Node ID." },
    answers: { 200: liveNodePageSchema, 404: "Node not found." },
    handle: ({ id }) => {
      lookAtNodes();
      lookAtJobs();
      const page = overview.nodePage(id, scheduler, jobs);
      if (page === null) throw unknownNode(id, overview.identity);
      return page;
    },
  });
  addRoute("GET /v1/live/alerts", {
    does: "Returns the dashboard data for open alerts.",
    role: "viewer",
    parameters: { q: "Search terms." },
    answers: { 200: liveAlertsSchema },
    handle: ({ q = "" }) => {
      if (overview.alerts() === null) return alertsUnknown;
      lookAtNodes();
      lookAtJobs();
      const page = overview.alertsPage(q, scheduler, jobs);
      return { ...page, cards: withSharedLabels(page.cards, nodes) };
    },
  });
  addRoute("GET /v1/live", {
    does: "Streams the dashboard's current state and subsequent updates.",
    role: "viewer",
    parameters: { after: "Return only changes after this event ID." },
    answers: {
      200: {
        meaning:
          "Events: `summary` with a LiveSummary, `home` with a LiveHome, `nodes` with LiveNodes, and every second `time` with the server's time.",
        texts: ["text/event-stream"],
        events: [liveSummarySchema, liveHomeSchema, liveNodesSchema],
      },
      503: "Too many dashboard connections.",
    },
    handle: ({ after }, context) => {
      if (readers.count === 0) {
        lookAtNodes(true);
        lookAtJobs(true);
        takeSummary();
      }
      let id = after ?? context.req.header("last-event-id");
      return readers.answer(context, async (stream, waker) => {
        while (!stream.aborted) {
          lookAtNodes();
          lookAtJobs();
          const next = feed.id;
          const changes = feed.since(id);
          // The id comes last, so that who was cut off before it gets all of this again.
          await stream.write(`${changes}id: ${next}\nevent: time\ndata: ${overview.wallSeconds()}\n\n`);
          id = next;
          await waker.sleep(sendMs);
        }
      });
    },
  });
}
