// For RingRift packages only. These names can change in any version.

export { saveDriveSnapshot } from "@ringrift/probes-host/internal";
