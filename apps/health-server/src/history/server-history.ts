import type { ClusterState } from "@ringrift/cluster-state/internal";
import { EventExchange, LastHour } from "@ringrift/history";
import { HistoryRepair } from "@ringrift/history/internal";
import type { Mesh, MeshEvent } from "@ringrift/mesh";
import { droppedNote } from "../storage/budget-status.ts";
import type { DiskBudget } from "../storage/disk-budget.ts";
import type { ServerStorage } from "../storage/server-storage.ts";
import type { TaskRunner } from "../tasks/task-runner.ts";
import { MinuteAverages } from "./minute-averages.ts";
import { hardwareRestorer } from "./restore-hardware.ts";

/** How often servers compare their event logs. */
const syncIntervalMs = 5000;
/** How often the one-minute averages are sampled. */
const sampleIntervalMs = 15_000;

export interface HistoryParts {
  readonly storage: Pick<ServerStorage, "events" | "store" | "jobs">;
  readonly mesh: Pick<Mesh, "onEvent" | "sendHistory" | "servers" | "status">;
  readonly cluster: Pick<
    ClusterState,
    "orchestrator" | "events" | "isSettled" | "leaderView" | "wallSeconds"
  >;
  readonly budget: Pick<DiskBudget, "status">;
  readonly tasks: TaskRunner;
}

/** Replicates events, keeps each node's last hour of metrics, and stores one-minute averages. */
export function startHistory({ storage, mesh, cluster, budget, tasks }: HistoryParts): LastHour {
  const { events, store } = storage;
  const { wallSeconds } = cluster;
  const link = { log: events, send: mesh.sendHistory.bind(mesh), wallSeconds };
  const exchange = new EventExchange(link);
  const repair =
    store.replica &&
    new HistoryRepair({
      ...link,
      replica: store.replica,
      serverCount: () => mesh.servers().length,
      connectedAgents: () =>
        mesh
          .status()
          .members.flatMap(({ id, role, link }) => (role === "agent" && link === "alive" ? id : [])),
    });
  const { coverage } = events;
  events.coverage = {
    incomplete: (since = 0) => coverage.incomplete(since) ?? droppedNote(budget.status, ["event"], since),
    recordedSince: () => coverage.recordedSince(),
  };
  async function receive({ nodeId, role, message }: Extract<MeshEvent, { type: "history" }>): Promise<void> {
    await events.opened;
    const rest = repair === undefined ? message : repair.receive(nodeId, role, message);
    if (rest !== null) await exchange.receive(nodeId, role, rest);
  }
  const lastHour = new LastHour();
  mesh.onEvent((event) => {
    if (event.type === "connected" && event.role === "server") {
      void exchange.greet(event.nodeId);
      repair?.onServerConnected(event.nodeId);
    } else if (event.type === "history") void receive(event);
    else if (event.type === "report") lastHour.take(event.nodeId, event.report, wallSeconds());
  });
  const averages = new MinuteAverages(lastHour);
  tasks.every("event_replication", syncIntervalMs, () => exchange.tick());
  const repairTask = tasks.every("history_repair", syncIntervalMs, () => repair?.tick());
  void events.opened.then(repairTask.runNow);
  // Queries update it too, so this only keeps them fast. The store reports its own problems.
  const jobIndex = tasks.every("job_index", syncIntervalMs, (task) =>
    storage.jobs.update().catch(task.reportFailure),
  );
  void events.opened.then(jobIndex.runNow);
  tasks.every("hardware_history", sampleIntervalMs, hardwareRestorer(cluster));
  tasks.every("metric_history", sampleIntervalMs, () => {
    const nodes = cluster.orchestrator.getNodes();
    const minute = averages.sample(nodes, cluster.leaderView(), wallSeconds());
    if (minute !== null) store.addMinute(minute);
    lastHour.keepOnly(new Set(nodes.map(({ id }) => id)), wallSeconds());
  });
  return lastHour;
}
