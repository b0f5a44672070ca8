import type { RecoveryLimits } from "@ringrift/recovery";
import { VirtualCluster } from "@ringrift/recovery/test-kit";
import { VirtualRepairNode } from "./virtual-repair-node.ts";

/** The virtual cluster with the real agent code, which the recovery package cannot import. */
export class VirtualRepairs extends VirtualCluster<VirtualRepairNode> {
  constructor(count?: number, limits?: Partial<RecoveryLimits>) {
    super(VirtualRepairNode, count, limits);
  }
}
