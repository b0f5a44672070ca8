// For RingRift packages only. These names can change in any version.

export { bmcStateSchema } from "./bmc/bmc-state.ts";
export { hostChecks } from "./checks.ts";
export { saveDriveSnapshot } from "./storage/drive-snapshot.ts";
export { createSystemHost, type SystemHost } from "./system-host.ts";
