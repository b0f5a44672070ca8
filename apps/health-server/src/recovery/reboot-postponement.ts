import { silenceOf } from "@ringrift/alerts/internal";
import type { ClusterState } from "@ringrift/cluster-state/internal";
import { labelsOf } from "@ringrift/rules/internal";

/** Why a node's automatic reboot must wait: its scheduler shows planned work, a silence covers the whole node, or the silences are unknown. */
export function rebootPostponement(
  node: string,
  cluster: Pick<
    ClusterState,
    "orchestrator" | "recovery" | "operatorDecisions" | "areDecisionsCurrent" | "wallSeconds"
  >,
): string | null {
  if (!cluster.areDecisionsCurrent()) return "Waiting for the servers to confirm the current silences.";
  const listed = cluster.recovery().readings?.flatMap(({ nodes }) => nodes?.outOfService ?? []);
  if (listed?.some((each) => each.node === node && each.isPlanned))
    return "The node is in a maintenance reservation, or is being powered down. The repair continues afterward.";
  const health = cluster.orchestrator.getNodeHealth(node);
  const { silences } = cluster.operatorDecisions();
  // Only a silence of every kind matches the empty kind.
  const silence = silenceOf(
    { node, kind: "" },
    health === null ? {} : labelsOf(health),
    silences,
    cluster.wallSeconds(),
  );
  return (
    silence &&
    `Silence ${silence.id} covers the node. The repair continues when it expires, or after: ringrift unsilence ${silence.id}`
  );
}
