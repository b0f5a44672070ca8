// core: pure
import type { StatusNode } from "@ringrift/protocol";

const stateOrder = ["offline", "provider_down", "evicted", "unhealthy", "degraded", "unknown", "healthy"];

/** From those that need a person to those that need nobody, then the retired ones. */
export function worstNodesFirst(nodes: readonly StatusNode[]): readonly StatusNode[] {
  return [...nodes].sort((a, b) => rankOf(a) - rankOf(b));
}

function rankOf({ state, retired }: StatusNode): number {
  return retired == null ? stateOrder.indexOf(state) : stateOrder.length;
}
