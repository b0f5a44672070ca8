// core: pure

import { byNodeSeverity } from "@ringrift/presentation/internal";
import { isDrill, type StatusNode } from "@ringrift/protocol/internal";

/** The same order as the dashboard's node table. */
export function worstNodesFirst<Node extends StatusNode>(nodes: readonly Node[]): readonly Node[] {
  return nodes
    .map((node) => ({
      node,
      id: node.id,
      role: node.role,
      state: node.retired == null ? node.state : "retired",
      fault: node.faults.find((fault) => !isDrill(fault)),
    }))
    .sort(byNodeSeverity)
    .map(({ node }) => node);
}
