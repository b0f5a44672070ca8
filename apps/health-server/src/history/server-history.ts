import { EventExchange, LastHour } from "@ringrift/history";
import type { Mesh } from "@ringrift/mesh";
import type { Overview } from "@ringrift/overview";
import type { ServerStorage } from "../storage/server-storage.ts";
import type { TaskRunner } from "../tasks/task-runner.ts";
import { MinuteAverages } from "./minute-averages.ts";

/** How often servers compare their event logs. */
const syncIntervalMs = 5000;
/** How often the one-minute averages are sampled. */
const sampleIntervalMs = 15_000;

export interface HistoryParts {
  readonly storage: Pick<ServerStorage, "events" | "store" | "jobs">;
  readonly mesh: Pick<Mesh, "onEvent" | "sendHistory">;
  readonly overview: Overview;
  readonly tasks: TaskRunner;
}

/** Replicates events, keeps each node's last hour of metrics, and stores one-minute averages. */
export function startHistory({ storage, mesh, overview, tasks }: HistoryParts): LastHour {
  const { events, store } = storage;
  const { wallSeconds } = overview;
  const exchange = new EventExchange({
    log: events,
    send: (message, to) => mesh.sendHistory(message, to),
    wallSeconds,
  });
  const lastHour = new LastHour();
  mesh.onEvent((event) => {
    if (event.type === "connected" && event.role === "server") void exchange.greet(event.nodeId);
    else if (event.type === "history") void exchange.receive(event.nodeId, event.role, event.message);
    else if (event.type === "report") lastHour.take(event.nodeId, event.report, wallSeconds());
  });
  const averages = new MinuteAverages(lastHour);
  tasks.every("event_replication", syncIntervalMs, () => exchange.tick());
  // Queries update it too, so this only keeps them fast. The store reports its own problems.
  const jobIndex = tasks.every("job_index", syncIntervalMs, (task) =>
    storage.jobs.update().catch(task.reportFailure),
  );
  void events.opened.then(jobIndex.runNow);
  tasks.every("metric_history", sampleIntervalMs, () => {
    const nodes = overview.orchestrator.getNodes();
    const minute = averages.sample(nodes, overview.decided(), wallSeconds());
    if (minute !== null) store.addMinute(minute);
    lastHour.keepOnly(new Set(nodes.map(({ id }) => id)), wallSeconds());
  });
  return lastHour;
}
