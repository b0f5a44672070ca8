// For RingRift packages only. These names can change in any version.

export { createBootCheck } from "@ringrift/probe-kit/internal";
export { saveDriveSnapshot } from "@ringrift/probes-host/internal";
