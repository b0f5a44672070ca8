// For the tests of other packages. Not included in the tarball.

export { unsupportedFault } from "./nvidia/driver-support.ts";
export { gpuMeasures } from "./nvidia/gpu-measures.ts";
export { judgeGpuMemory } from "./nvidia/gpu-memory.ts";
export { gpuPresenceCheck } from "./nvidia/gpu-presence.ts";
export { gpuCheck } from "./nvidia/gpu-probe.ts";
export { createLatestGpuReport } from "./nvidia/latest-gpu-report.ts";
export { createNvlinkWatch } from "./nvidia/nvlink.ts";
export { parseSmi } from "./nvidia/smi-parse.ts";
export { startFault } from "./nvidia/start-causes.ts";
