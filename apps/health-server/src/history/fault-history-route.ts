import { setTimeout as sleep } from "node:timers/promises";
import { unknownNode } from "@ringrift/api/internal";
import type { ClusterState } from "@ringrift/cluster-state/internal";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import type { AlertRow, NodeHealth } from "@ringrift/protocol";
import { faultHistorySchema, gpuIdentities, isShareable } from "@ringrift/protocol/internal";
import { offenderEvidence, type UsageStore } from "@ringrift/usage/internal";
import { readResolvedAlerts } from "../alerts/resolved-alerts.ts";
import { groupFaults, type HistoryAlert } from "./fault-history.ts";

const periodSeconds = 365 * 86_400;
const maxEvents = 2000;
/** A slow usage database must not hide the faults. */
const usageTimeoutMs = 2000;
const noUsage = "Job failures are not included: the usage database is busy or unavailable.";

export function addFaultHistoryRoute(
  app: EndpointsApp,
  cluster: Pick<ClusterState, "identity" | "events" | "alerts" | "wallSeconds">,
  findNode: (id: string) => NodeHealth | null,
  usage: UsageStore,
): void {
  const { events } = cluster;
  const addRoute = routeAdder(app, "cluster", {
    NODE_UNKNOWN: { status: 404, title: "Node not found" },
    default: { status: 503, title: "History unavailable" },
  });
  addRoute("GET /v1/nodes/:id/faults", {
    does: "Returns a node's faults of the last year by GPU serial number, also if it is offline or forgotten.",
    role: "viewer",
    parameters: { id: "Node ID." },
    answers: {
      200: faultHistorySchema,
      404: "Node not found.",
      503: "The history is currently unavailable.",
    },
    handle: async ({ id }, { req }) => {
      const { signal } = req.raw;
      await events.opened;
      const now = cluster.wallSeconds();
      const start = now - periodSeconds;
      const node = findNode(id);
      const firing = (cluster.alerts() ?? []).filter(
        (alert) => alert.node === id && alert.state === "firing",
      );
      const [oldest, resolved, evidence, ...lists] = await Promise.all([
        events.query({ node: id, after: 0, limit: 1, signal }),
        readResolvedAlerts(events, start, { node: id }),
        node?.retired === null
          ? Promise.race([
              offenderEvidence(usage, id, now, signal).catch(() => undefined),
              sleep(usageTimeoutMs, undefined, { ref: false }),
            ])
          : null,
        ...["GPU_INVENTORY", "GPU_ERROR"].map((name) =>
          events.query({ node: id, names: [name], since: start, limit: maxEvents + 1, signal }),
        ),
      ]);
      const alerts = historyAlerts([...firing, ...resolved.rows]);
      const records = lists.flat();
      if (node === null && alerts.length + records.length === 0) throw unknownNode(id, cluster.identity);
      const times = [...alerts.map(({ since }) => since), ...[...oldest, ...records].map(({ time }) => time)];
      const incomplete = [resolved.incomplete, evidence === undefined && noUsage].filter(Boolean).join(" ");
      return {
        schema: "ringrift.fault-history/1" as const,
        since: Math.max(start, Math.min(now, ...times)),
        ...groupFaults(alerts, records, gpuIdentities(node?.gpus ?? [])),
        repeatOffender: evidence ?? null,
        truncated: resolved.truncated || lists.some(({ length }) => length > maxEvents),
        ...(incomplete !== "" && { incomplete }),
      };
    },
  });
}

/** An alert that another one of the same node explains is not part of a shared incident. */
function historyAlerts(rows: readonly AlertRow[]): HistoryAlert[] {
  const byId = new Map(rows.map((row) => [row.id, row]));
  return Array.from(byId.values(), (row) => ({
    ...row,
    isShared: isShareable(row.kind) && row.explainedBy !== null && !byId.has(row.explainedBy),
  }));
}
