import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { pastSeconds, QueryError } from "@ringrift/endpoints/internal";
import type { LastHour, SqliteStore } from "@ringrift/history";
import { clusterSeries, nodeSeries } from "@ringrift/history/internal";
import { gpuHourSchema, historyAnswerSchema, nodeHourSchema } from "@ringrift/protocol/internal";
import { droppedNote } from "../storage/budget-status.ts";
import type { DiskBudget } from "../storage/disk-budget.ts";

const daySeconds = 86_400;

export interface HistoryParts {
  readonly store: Pick<SqliteStore, "series">;
  readonly lastHour: LastHour;
  readonly budget: Pick<DiskBudget, "status">;
  readonly wallSeconds: () => number;
}

export function addHistoryRoute(
  app: EndpointsApp,
  { store, lastHour, wallSeconds, budget }: HistoryParts,
): void {
  const addRoute = routeAdder(app, "cluster", {
    HISTORY_UNKNOWN_SERIES: { status: 400, title: "Invalid query", field: "series" },
    default: { status: 503, title: "History unavailable" },
  });
  addRoute("GET /v1/nodes/:id/hour", {
    does: "Returns a node's raw GPU, CPU, memory, disk and network samples for the last hour.",
    role: "viewer",
    parameters: {
      id: "Node ID.",
      since: pastSeconds.describe(
        "Return only samples after this Unix timestamp. Samples can arrive a few seconds late.",
      ),
    },
    answers: { 200: nodeHourSchema },
    handle: ({ id, since }) => ({
      schema: "ringrift.node-hour/1" as const,
      ...lastHour.of(id, wallSeconds(), since),
    }),
  });
  addRoute("GET /v1/nodes/:id/gpu-hour", {
    does: "Returns per-GPU utilization and temperature of a node for the last hour.",
    role: "viewer",
    parameters: { id: "Node ID." },
    answers: { 200: gpuHourSchema },
    handle: ({ id: node }) => ({
      schema: "ringrift.gpu-hour/1" as const,
      node,
      gpus: lastHour.gpuMinutes(node, wallSeconds()),
    }),
  });
  addRoute("GET /v1/history", {
    does: "Returns time series for the cluster or a node.",
    role: "viewer",
    parameters: {
      from: pastSeconds.describe("Start, as a Unix timestamp. Defaults to 1 day before `to`."),
      to: pastSeconds.describe("End, as a Unix timestamp. Defaults to now."),
      node: "Return this node's series instead of the cluster's. Per-minute data is retained for 7 days; older ranges use hourly steps.",
      series: "Comma-separated series names, such as `score,gpusUsable`.",
    },
    limits: { series: { items: 50 } },
    answers: { 200: historyAnswerSchema, 503: "History is currently unavailable." },
    handle: async ({ to = wallSeconds(), from = to - daySeconds, node, series }) => {
      if (from >= to)
        throw new QueryError("from", "Parameters from and to must be Unix timestamps, with from before to.");
      const known = Object.keys(node === undefined ? clusterSeries : nodeSeries);
      const names = series === undefined ? known : series.split(",").filter((name) => name !== "");
      const incomplete = droppedNote(
        budget.status,
        node === undefined ? ["clusterMinute"] : ["nodeMinute", "nodeHour"],
        from,
      );
      return {
        schema: "ringrift.history/1" as const,
        ...(await store.series({ from, to, names, node })),
        incomplete,
      };
    },
  });
}
