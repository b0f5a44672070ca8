import type { ClusterReader } from "@ringrift/cluster-state/internal";
import { readOccurrence } from "@ringrift/protocol/internal";

const maxQueriesPerRun = 50;

/** Returns a task that reads the GPUs of nodes that have been offline since this server started from their events. */
export function hardwareRestorer(
  overview: Pick<ClusterReader, "orchestrator" | "events" | "isSettled">,
): () => Promise<void> {
  const { orchestrator, events } = overview;
  let queried = new Set<string>();
  return async () => {
    if (!overview.isSettled()) return;
    const unknown = orchestrator
      .getNodes()
      .flatMap(({ id, role }) =>
        role === "agent" && orchestrator.hardware.gpusOf(id) === undefined ? id : [],
      );
    queried = new Set(unknown.filter((id) => queried.has(id)));
    for (const id of unknown.filter((each) => !queried.has(each)).slice(0, maxQueriesPerRun)) {
      const [latest] = await events.query({ node: id, names: ["GPU_INVENTORY"], limit: 1 });
      const event = latest && readOccurrence(latest.name, latest.data);
      if (event?.name === "GPU_INVENTORY") orchestrator.hardware.restore(id, event.data);
      queried.add(id);
    }
  };
}
