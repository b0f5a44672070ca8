import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { createSqliteStore, EventLog, type HistoryMinute, type SqliteStore } from "@ringrift/history";
import { createFault, type Fault } from "@ringrift/protocol";
import { createGpus, inventoryOf } from "../training-host/gpus.ts";
import { hangOf, outcomesOf, pastJobPlans } from "./past-jobs.ts";
import { gpuLosses, writePastUsage } from "./past-usage.ts";
import { type Doing, pastValues } from "./past-values.ts";

const minutes = 24 * 60;

/** Something that went wrong in the last week. */
interface Outage {
  readonly hoursAgo: number;
  readonly minutes: number;
  /** Nodes that took no work. */
  readonly nodes: readonly string[];
  readonly doing: Doing;
  readonly fault: Fault;
}

const lostBusId = "0000:12:00.0";

const outages: readonly Outage[] = [
  ...gpuLosses.map(
    ({ nodes, hoursAgo, hours }): Outage => ({
      hoursAgo,
      minutes: hours * 60,
      nodes,
      doing: "rests",
      fault: createFault("gpu_lost", `gpu:${lostBusId}`, "GPU 2 fell off the bus (Xid 79)"),
    }),
  ),
  {
    hoursAgo: 19,
    minutes: 42,
    nodes: ["gpu-05", "gpu-06", "gpu-07", "gpu-08"],
    doing: "silent",
    fault: createFault("nodes_down_together", "rack=r2", "4 nodes with rack=r2 are down"),
  },
  {
    hoursAgo: 7.5,
    minutes: 25,
    nodes: ["gpu-09"],
    doing: "rests",
    fault: createFault("disk_full", "mount:/scratch", "/scratch is full: 0 of 7.0 TiB free"),
  },
];

/** Writes a month's history into the file of a server that has not started yet, so that the page has something to show. */
export async function writeYesterday(
  path: string,
  nodes: readonly string[],
  gpusPerNode: number,
): Promise<void> {
  mkdirSync(dirname(path), { recursive: true });
  const store = createSqliteStore({ path, onProblem: (problem) => console.error(problem) });
  const now = Math.floor(Date.now() / 60_000) * 60;
  await writeEvents(store, now, gpusPerNode);
  for (let ago = 30 * minutes, count = 1; ago > 0; ago -= gapAt(ago), count += 1) {
    store.addMinute(minuteOf(now, ago, nodes, gpusPerNode));
    // The store holds only a few minutes that are not written yet. It answers this once all are.
    if (count % 25 === 0) await store.ofStart("server-1", 0, 0, 1);
  }
  await store.close();
  await writePastUsage(join(dirname(path), "usage.db"), nodes, gpusPerNode, now);
}

/** One minute for each step of a chart is enough, and the demo starts sooner. */
function gapAt(ago: number): number {
  if (ago > 7 * minutes + 60) return 29;
  return ago > minutes + 60 ? 7 : 1;
}

function minuteOf(now: number, ago: number, nodes: readonly string[], gpusPerNode: number): HistoryMinute {
  const open = outages.filter(
    ({ hoursAgo, minutes: long }) => ago <= hoursAgo * 60 && ago > hoursAgo * 60 - long,
  );
  const doings = nodes.map((node) => open.find((outage) => outage.nodes.includes(node))?.doing ?? "trains");
  const down = doings.filter((doing) => doing !== "trains").length;
  const time = now - ago * 60;
  const nodeValues = pastValues(doings, time / 60);
  const uses = nodeValues.gpuUse.filter((use) => !Number.isNaN(use));
  const cluster = {
    score: Math.round(100 - (60 * down) / nodes.length),
    nodes: nodes.length,
    nodesTakingWork: nodes.length - down,
    nodesUnknown: 0,
    gpus: nodes.length * gpusPerNode,
    gpusUsable: (nodes.length - down) * gpusPerNode,
    criticalAlerts: down > 0 ? 1 : 0,
    warningAlerts: 0,
    gpuUse: uses.reduce((sum, use) => sum + use, 0) / uses.length,
  };
  return { time, cluster, nodes, nodeValues };
}

async function writeEvents(store: SqliteStore, now: number, gpusPerNode: number): Promise<void> {
  let time = now - 7 * minutes * 60;
  const log = new EventLog({ emitter: "server-1", start: time * 1000, store, wallSeconds: () => time });
  await log.open();
  const oldestFirst = outages.toSorted((a, b) => b.hoursAgo - a.hoursAgo);
  const hangs = pastJobPlans.flatMap((plan) => hangOf(plan, now) ?? []);
  for (const [index, { hoursAgo, minutes: long, nodes, fault }] of oldestFirst.entries()) {
    const { kind, subject, severity, summary, action } = fault;
    const [nodeId = ""] = nodes;
    const alert = {
      alertId: `demo${index}`,
      ...(nodes.length === 1 ? { nodeId } : {}),
      ...{ kind, subject, severity, summary, action, returns: 0 },
    };
    time = now - hoursAgo * 3600;
    if (kind === "gpu_lost") {
      log.record(
        { name: "GPU_INVENTORY", data: { nodeId, ...inventoryOf(createGpus(nodeId, gpusPerNode)) } },
        time,
        "0.1",
      );
      log.record(
        { name: "GPU_ERROR", data: { nodeId, gpu: lostBusId, xid: 79, severity, reason: summary, action } },
        time,
        "0.1",
      );
    }
    log.record({ name: "ALERT_FIRING", data: { ...alert, durationSeconds: 10 } }, time, "0.1");
    time += long * 60;
    for (const data of hangs.splice(0, hangs.filter(({ detectedAt }) => detectedAt < time).length))
      log.record({ name: "JOB_HUNG", data }, data.detectedAt, "0.1");
    log.record({ name: "ALERT_RESOLVED", data: { ...alert, durationSeconds: long * 60 } }, time, "0.1");
  }
  for (const data of pastJobPlans.flatMap((plan) => outcomesOf(plan, now)))
    log.record({ name: "JOB_OUTCOME", data }, data.endedAt, "0.1");
}
