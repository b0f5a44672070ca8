import type { NodeReadings } from "@ringrift/metrics";
import type { NodeHealth, NodeState } from "@ringrift/protocol";
import { scrapeAddress } from "./scrape-address.ts";

const hidden: ReadonlySet<NodeState> = new Set(["unknown", "offline", "retired"]);

/**
 * The readings that the server's own page of metrics shows: of every node in use whose reports are fresh, since an old value is
 * not shown as if it were one of now. Left out are those that Prometheus reads at the agents themselves.
 */
export function* exportedReadings(nodes: readonly NodeHealth[]): Generator<NodeReadings> {
  for (const node of nodes) {
    if (node.role !== "agent" || hidden.has(node.state) || scrapeAddress(node, false) !== null) continue;
    yield { node: node.id, readings: node.checks.flatMap((check) => check.readings) };
  }
}
