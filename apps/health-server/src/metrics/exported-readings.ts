import type { NodeReadings } from "@ringrift/metrics";
import type { NodeHealth, NodeState } from "@ringrift/protocol";
import { valueCount } from "@ringrift/protocol/internal";
import { scrapeAddress } from "./scrape-address.ts";

const hidden: ReadonlySet<NodeState> = new Set(["unknown", "offline", "retired"]);

/**
 * The node readings on the server's `/metrics`. It omits retired nodes, nodes with stale reports, and agents that
 * Prometheus scrapes directly.
 */
export function* exportedReadings(nodes: readonly NodeHealth[]): Generator<NodeReadings> {
  for (const node of nodes) {
    if (node.role !== "agent" || hidden.has(node.state) || scrapeAddress(node, false) !== null) continue;
    yield {
      node: node.id,
      valueCount: node.checks.reduce((sum, check) => sum + valueCount(check), 0),
      get readings() {
        return node.checks.flatMap((check) => check.readings);
      },
    };
  }
}
