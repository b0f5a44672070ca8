// core: pure
import type { FaultSeverity, NodeRole, NodeState } from "@ringrift/protocol";
import { naturalOrder } from "@ringrift/protocol/internal";

interface RankedNode {
  readonly id: string;
  readonly role?: NodeRole;
  readonly state: NodeState;
  /** Its worst fault. */
  readonly fault?: { readonly severity: FaultSeverity } | null | undefined;
}

const ranks: Readonly<Record<NodeState | FaultSeverity, number>> = {
  offline: 0,
  provider_down: 0,
  evicted: 1,
  unhealthy: 1,
  critical: 1,
  degraded: 2,
  warning: 2,
  unknown: 3,
  healthy: 4,
  info: 4,
  retired: 5,
};

/** Sorts nodes by severity, then agents before servers, then by name. Retired nodes come last. */
export function byNodeSeverity(a: RankedNode, b: RankedNode): number {
  return (
    rankOf(a) - rankOf(b) ||
    Number(a.role === "server") - Number(b.role === "server") ||
    naturalOrder(a.id, b.id)
  );
}

function rankOf({ state, fault }: RankedNode): number {
  return state === "retired" ? ranks.retired : Math.min(ranks[state], ranks[fault?.severity ?? "info"]);
}
