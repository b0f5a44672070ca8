// For RingRift packages only. These names can change in any version.

export { unseenNode } from "./node-entry.ts";
export { byRoleAndId } from "./order.ts";
export { isGpuBusy } from "./resource-list.ts";
export {
  countedAgents,
  gpuCounts,
  isAvailable,
  isSchedulable,
} from "./resources.ts";
export { schedulerOf } from "./scheduler.ts";
