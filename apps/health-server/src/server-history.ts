import { EventExchange } from "@ringrift/history";
import type { Mesh } from "@ringrift/mesh";
import type { Overview } from "@ringrift/overview";
import type { RegularWork } from "@ringrift/program";
import { GpuHours } from "./gpu-hours.ts";
import { MinuteAverages } from "./minute-averages.ts";
import type { ServerMemory } from "./server-memory.ts";

/** So often servers compare which events they have. */
const compareEveryMs = 5000;
/** So often it looks at what the minute's averages are made of. */
const sampleEveryMs = 15_000;

export interface HistoryParts {
  readonly memory: Pick<ServerMemory, "events" | "store">;
  readonly mesh: Pick<Mesh, "onEvent" | "sendHistory">;
  readonly overview: Overview;
  readonly work: RegularWork;
}

/** Exchanges events with the other servers, and notes how the cluster is each minute. */
export function keepHistory({ memory, mesh, overview, work }: HistoryParts): GpuHours {
  const { events, store } = memory;
  const { wallSeconds } = overview;
  const exchange = new EventExchange({
    log: events,
    send: (message, to) => mesh.sendHistory(message, to),
    wallSeconds,
  });
  mesh.onEvent((event) => {
    if (event.type === "connected" && event.role === "server") void exchange.greet(event.nodeId);
    else if (event.type === "history") void exchange.receive(event.nodeId, event.role, event.message);
  });
  const averages = new MinuteAverages();
  const gpuHours = new GpuHours();
  work.every(compareEveryMs, () => exchange.tick());
  work.every(sampleEveryMs, () => {
    const nodes = overview.orchestrator.getNodes();
    const minute = averages.look(nodes, overview.decided(), wallSeconds());
    if (minute !== null) store.addMinute(minute);
    gpuHours.look(nodes, wallSeconds());
  });
  return gpuHours;
}
