import { EventExchange, LastHour } from "@ringrift/history";
import type { Mesh } from "@ringrift/mesh";
import type { Overview } from "@ringrift/overview";
import type { ServerStorage } from "../storage/server-storage.ts";
import type { TaskRunner } from "../tasks/task-runner.ts";
import { MinuteAverages } from "./minute-averages.ts";

/** So often servers compare which events they have. */
const compareEveryMs = 5000;
/** So often it looks at what the minute's averages are made of. */
const sampleEveryMs = 15_000;

export interface HistoryParts {
  readonly storage: Pick<ServerStorage, "events" | "store" | "jobs">;
  readonly mesh: Pick<Mesh, "onEvent" | "sendHistory">;
  readonly overview: Overview;
  readonly tasks: TaskRunner;
}

/** Exchanges events with the other servers, keeps the last hour of each node, and notes how the cluster is each minute. */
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
  tasks.every("event_replication", compareEveryMs, () => exchange.tick());
  // Queries update it too, so this only keeps them fast. The store reports its own problems.
  const jobIndex = tasks.every("job_index", compareEveryMs, (task) =>
    storage.jobs.update().catch(task.reportFailure),
  );
  void events.opened.then(jobIndex.runNow);
  tasks.every("metric_history", sampleEveryMs, () => {
    const nodes = overview.orchestrator.getNodes();
    const minute = averages.look(nodes, overview.decided(), wallSeconds());
    if (minute !== null) store.addMinute(minute);
    lastHour.keepOnly(new Set(nodes.map(({ id }) => id)), wallSeconds());
  });
  return lastHour;
}
