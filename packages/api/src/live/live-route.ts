import { schedulerOf } from "@ringrift/cluster-monitor/internal";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { StreamReaders } from "@ringrift/endpoints/internal";
import { forEachInTurns } from "@ringrift/metrics/internal";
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
/** Under load, most of that duration is spent waiting for turns. */
const maxIdleMs = 10_000;

/** Runs `work` on demand, one run at a time, and rate-limited according to its cost unless the call is forced. */
function throttle(work: () => Promise<void>): (isForced?: boolean) => Promise<void> | undefined {
  let nextRunAt = 0;
  let running: Promise<void> | undefined;
  return (isForced = false) => {
    const from = performance.now();
    if (isForced || from >= nextRunAt)
      running ??= work().finally(() => {
        const now = performance.now();
        nextRunAt = now + Math.min(maxIdleMs, Math.max(sendIntervalMs * 0.9, (now - from) * idleFactor));
        running = undefined;
      });
    return running;
  };
}

/** Adds the dashboard routes: a resumable update stream, node details and alerts. */
export function addLiveRoute(app: EndpointsApp, overview: Overview): void {
  const feed = new LiveFeed(String(Math.round(overview.identity.startedAtSeconds * 1000)));
  const readers = new StreamReaders(maxReaders);
  let scheduler: Scheduler | null = null;
  let nodes: readonly NodeHealth[] = [];
  let jobs: readonly JobRow[] = [];
  const refreshNodes = throttle(async () => {
    nodes = overview.shownFleet();
    await forEachInTurns(feed.updateNodes(nodes), () => {});
    scheduler = schedulerOf(nodes);
  });
  const refreshJobs = throttle(async () => {
    const rows: JobRow[] = [];
    await forEachInTurns(overview.jobTracker.snapshot().list(overview.fleet()).jobs, (row) => rows.push(row));
    jobs = rows;
    feed.update("home", overview.home(rows).home);
  });
  const refresh = async (isForced?: boolean): Promise<void> => {
    await refreshNodes(isForced);
    await refreshJobs(isForced);
  };
  const updateSummary = (): void => {
    const summary = overview.live(scheduler, jobs);
    feed.update("summary", { ...summary, needs: withSharedLabels(summary.needs, nodes) });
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
      const page = overview.nodePage(id);
      if (page === null) throw unknownNode(id, overview.identity);
      return page;
    },
  });
  addRoute("GET /v1/live/alerts", {
    does: "Returns the dashboard data for open alerts.",
    role: "viewer",
    parameters: { q: "Search terms." },
    answers: { 200: liveAlertsSchema },
    handle: async ({ q = "" }) => {
      if (overview.alerts() === null) return alertsUnknown;
      await refresh();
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
    handle: async ({ after }, context) => {
      if (readers.count === 0) {
        await refresh(true);
        updateSummary();
      }
      let id = after ?? context.req.header("last-event-id");
      return readers.answer(context, async (stream, waker) => {
        while (!stream.aborted) {
          await refresh();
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
