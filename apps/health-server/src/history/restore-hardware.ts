import type { ClusterState } from "@ringrift/cluster-state/internal";
import { readOccurrence } from "@ringrift/protocol/internal";

const maxQueriesPerRun = 50;

/** Returns a task that reads the GPUs of nodes that have been offline since this server started from their events. */
export function hardwareRestorer(
  cluster: Pick<ClusterState, "orchestrator" | "events" | "isSettled">,
): () => Promise<void> {
  const { orchestrator, events } = cluster;
  let queried = new Set<string>();
  return async () => {
    if (!cluster.isSettled()) return;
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
