// For RingRift packages only. These names can change in any version.

export { createBootCheck } from "@ringrift/probe-kit/internal";
export { defaultSmiIntervalSeconds } from "@ringrift/probes-gpu/internal";
export { bmcStateSchema, saveDriveSnapshot } from "@ringrift/probes-host/internal";
