import { type EndpointsApp, pastSeconds, QueryError, routeAdder } from "@ringrift/endpoints";
import { clusterSeries, type LastHour, nodeSeries, type SqliteStore } from "@ringrift/history";
import {
  gpuHourSchema,
  gpuHourSchemaName,
  historyAnswerSchema,
  historySchemaName,
  nodeHourSchema,
  nodeHourSchemaName,
} from "@ringrift/protocol";

const dayLong = 86_400;

export interface HistoryParts {
  readonly store: Pick<SqliteStore, "series">;
  readonly lastHour: LastHour;
  readonly wallSeconds: () => number;
}

/** Adds the routes that give the curves of charts. */
export function addHistoryRoute(app: EndpointsApp, { store, lastHour, wallSeconds }: HistoryParts): void {
  const addRoute = routeAdder(app, "cluster", {
    HISTORY_UNKNOWN_SERIES: { status: 400, title: "Bad query", field: "series" },
    default: { status: 503, title: "The history cannot be read now" },
  });
  addRoute("GET /v1/nodes/:id/hour", {
    does: "Gives every value that the checks of a node took in the last hour: GPUs, CPU, memory, disks and network.",
    parameters: {
      id: "Id of the node.",
      since: pastSeconds.describe(
        "Only values taken after this time, in seconds since 1970. A value can arrive some seconds after its time.",
      ),
    },
    answers: { 200: nodeHourSchema },
    handle: ({ id, since }) => ({ schema: nodeHourSchemaName, ...lastHour.of(id, wallSeconds(), since) }),
  });
  addRoute("GET /v1/nodes/:id/gpu-hour", {
    does: "Gives the load and the temperature of each GPU of a node in the last hour.",
    parameters: { id: "Id of the node." },
    answers: { 200: gpuHourSchema },
    handle: ({ id: node }) => ({
      schema: gpuHourSchemaName,
      node,
      gpus: lastHour.gpuMinutes(node, wallSeconds()),
    }),
  });
  addRoute("GET /v1/history", {
    does: "Gives the curves that charts show, of the cluster or of one node.",
    parameters: {
      from: pastSeconds.describe("Seconds since 1970. Without it, one day before `to`."),
      to: pastSeconds.describe("Seconds since 1970. Without it, now."),
      node: "The curves of this node instead of those of the cluster. Its minutes are kept for 7 days. Where they do not reach, steps are whole hours.",
      series: "Only these curves, separated by commas, such as `score,gpusUsable`.",
    },
    answers: { 200: historyAnswerSchema, 503: "The history cannot be read now." },
    handle: async ({ to = wallSeconds(), from = to - dayLong, node, series }) => {
      if (from >= to)
        throw new QueryError(
          "from",
          "Parameters from and to are times in seconds since 1970, and from is the earlier one.",
        );
      const known = Object.keys(node === undefined ? clusterSeries : nodeSeries);
      const names = series === undefined ? known : series.split(",").filter((name) => name !== "");
      return { schema: historySchemaName, ...(await store.series({ from, to, names, node })) };
    },
  });
}
