// core: pure
import type { ClusterState } from "@ringrift/presentation/internal";
import type { StatusDocument } from "@ringrift/protocol";

/** The planner's input from a status. */
export function clusterStateOf(status: StatusDocument): ClusterState {
  const nodes = new Map(status.nodes.map((node) => [node.id, node]));
  const agents = status.nodes.filter(({ role, retired }) => role === "agent" && retired === null);
  return {
    ...status,
    isAlone: status.node.role === "server" && agents.length === 1,
    node: (id) => nodes.get(id),
  };
}
