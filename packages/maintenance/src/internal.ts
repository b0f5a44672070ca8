// For RingRift packages only. These names can change in any version.

export type { HostActions, HostInspection } from "./host-actions.ts";
export { createHostActions } from "./worker/worker-client.ts";
