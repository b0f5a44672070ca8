// For RingRift packages only. These names can change in any version.

export { writeArchive } from "./bundle/archive-file.ts";
export type { Collector } from "./bundle/collector.ts";
export { bundleName, createBundle } from "./bundle/create-bundle.ts";
export { entryStatusText, type Manifest } from "./bundle/manifest.ts";
export { saveEvidence } from "./bundle/save-evidence.ts";
export type { HostActions, HostInspection } from "./host-actions.ts";
export { type MaintenanceRecord, maintenanceRecordSchema } from "./node/maintenance-record.ts";
export { NodeMaintenance } from "./node/node-maintenance.ts";
export { createHostActions } from "./worker/worker-client.ts";
