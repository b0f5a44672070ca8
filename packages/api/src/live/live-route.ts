import { schedulerOf } from "@ringrift/cluster-monitor/internal";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { StreamReaders } from "@ringrift/endpoints/internal";
import type { JobRow, NodeHealth, Scheduler } from "@ringrift/protocol";
import {
  liveAlertsSchema,
  liveHomeSchema,
  liveNodePageSchema,
  liveNodesSchema,
  liveSummarySchema,
} from "@ringrift/protocol/internal";
import type { Overview } from "../responses.ts";
import { unknownNode } from "../routes.ts";
import { alertsUnknown } from "./live-alerts.ts";
import { LiveFeed } from "./live-feed.ts";
import { withSharedLabels } from "./shared-label.ts";

const maxReaders = 64;
/** A client that misses several of these updates knows that the server is not responding. */
const sendIntervalMs = 1000;
/** Coalesces bursts of changes. */
const coalesceMs = 50;
/** The idle time after a refresh, as a multiple of its duration. */
const idleFactor = 20;

/** Runs `work` on demand, rate-limited according to its cost unless the call is forced. */
function throttle(work: () => void): (isForced?: boolean) => void {
  let nextRunAt = 0;
  return (isForced = false) => {
    const from = performance.now();
    if (from < nextRunAt && !isForced) return;
    work();
    const now = performance.now();
    nextRunAt = now + Math.max(sendIntervalMs * 0.9, (now - from) * idleFactor);
  };
}

/** Adds the dashboard routes: a resumable update stream, node details and alerts. */
export function addLiveRoute(app: EndpointsApp, overview: Overview): void {
  const feed = new LiveFeed(String(Math.round(overview.identity.startedAtSeconds * 1000)));
  const readers = new StreamReaders(maxReaders);
  let scheduler: Scheduler | null = null;
  let nodes: readonly NodeHealth[] = [];
  let jobs: readonly JobRow[] = [];
  const refreshNodes = throttle(() => {
    nodes = overview.shownFleet();
    feed.updateNodes(nodes);
    scheduler = schedulerOf(nodes);
  });
  const refreshJobs = throttle(() => {
    const found = overview.home();
    feed.updateHome(found.home);
    jobs = found.jobs;
  });
  const updateSummary = (): void => {
    const summary = overview.live(scheduler, jobs);
    feed.updateSummary({ ...summary, needs: withSharedLabels(summary.needs, nodes) });
  };
  let isSummaryScheduled = false;
  overview.onDecision(() => {
    if (readers.count === 0 || isSummaryScheduled) return;
    isSummaryScheduled = true;
    setTimeout(() => {
      isSummaryScheduled = false;
      updateSummary();
      readers.wake();
    }, coalesceMs).unref();
  });

  const addRoute = routeAdder(app, "cluster", { NODE_UNKNOWN: { status: 404, title: "Node not found" } });
  addRoute("GET /v1/live/nodes/:id", {
    does: "Returns the dashboard data for a node.",
    role: "viewer",
    parameters: { id: "Node ID." },
    answers: { 200: liveNodePageSchema, 404: "Node not found." },
    handle: ({ id }) => {
      refreshNodes();
      refreshJobs();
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
      refreshNodes();
      refreshJobs();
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
        refreshNodes(true);
        refreshJobs(true);
        updateSummary();
      }
      let id = after ?? context.req.header("last-event-id");
      return readers.answer(context, async (stream, waker) => {
        while (!stream.aborted) {
          refreshNodes();
          refreshJobs();
          const next = feed.id;
          const changes = feed.since(id);
          // The ID comes last, so that a client that disconnects before it receives the whole update again.
          await stream.write(`${changes}id: ${next}\nevent: time\ndata: ${overview.wallSeconds()}\n\n`);
          id = next;
          await waker.sleep(sendIntervalMs);
        }
      });
    },
  });
}
