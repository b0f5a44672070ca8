// For RingRift packages only. These names can change in any version.

export { writeArchive } from "./bundle/archive-file.ts";
export type { Collector } from "./bundle/collector.ts";
export { bundleName, createBundle } from "./bundle/create-bundle.ts";
export { entryStatusText, type Manifest } from "./bundle/manifest.ts";
export { assertRootOnly, loadMaintenanceConfig, maintenanceFileOf } from "./config/maintenance-config.ts";
export type { MaintenanceOptions } from "./config/maintenance-options.ts";
export { listSlurmJobs } from "./host/host-jobs.ts";
export { listProcesses, schedulersAmong } from "./host/host-processes.ts";
export { inspectHost } from "./host/inspect-host.ts";
export { createValidationCheck } from "./host/validation-lock.ts";
export type { FabricLink, HostActions } from "./host-actions.ts";
export { withAgentFaults } from "./node/final-result.ts";
export { type MaintenanceRecord, maintenanceRecordSchema } from "./node/maintenance-record.ts";
export { NodeMaintenance } from "./node/node-maintenance.ts";
export { failureFaults } from "./node/open-failure.ts";
export { runLocalValidation } from "./validation/local-validation.ts";
export { judgeFabric } from "./validation/rdma/fabric-verdict.ts";
export { runWorker, runWorkerListener } from "./worker/run-worker.ts";
export { createHostActions } from "./worker/worker-client.ts";
