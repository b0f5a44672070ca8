import type { ClusterAllocations } from "@ringrift/protocol/internal";

export function createAllocationReader(
  _env: Readonly<Record<string, string | undefined>> = process.env,
): (nodeIds: readonly string[]) => Promise<ClusterAllocations> {
  return async () => ({ nodes: new Map(), problem: null });
}
