// core: pure

import type { NodeHealth } from "@ringrift/protocol";
import { naturalOrder } from "@ringrift/protocol/internal";

type Named = Pick<NodeHealth, "role" | "id">;

/** Servers first; "gpu-10" after "gpu-9". */
export function byRoleAndId(a: Named, b: Named): number {
  if (a.role !== b.role) return a.role === "server" ? -1 : 1;
  return naturalOrder(a.id, b.id);
}
