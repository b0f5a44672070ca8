// For RingRift packages only. These names can change in any version.

export { clockCheck } from "./host/clock-probe.ts";
export { containerRuntimeCheck } from "./host/container-runtime.ts";
export { cpuCheck } from "./host/cpu.ts";
export { diskIoCheck } from "./host/disk-io.ts";
export { disksCheck } from "./host/disks.ts";
export { infinibandCheck } from "./host/infiniband-probe.ts";
export { conntrackCheck, filesCheck } from "./host/kernel-limits.ts";
export { kernelCheck } from "./host/kernel-state.ts";
export { limitsCheck } from "./host/limits-probe.ts";
export { loadCheck } from "./host/load.ts";
export { memoryCheck } from "./host/memory.ts";
export { networkCheck } from "./host/network.ts";
export { pressureCheck } from "./host/pressure.ts";
export { processesCheck } from "./host/processes.ts";
export { servicesCheck } from "./host/services-probe.ts";
export { swapCheck } from "./host/swap.ts";
export { createSystemHost, type SystemHost } from "./host/system-host.ts";
export { partsCheck } from "./parts/parts-probe.ts";
export { arraysCheck } from "./storage/arrays-probe.ts";
export { driveHealthCheck } from "./storage/drive-health-probe.ts";
export { saveDriveSnapshot } from "./storage/drive-snapshot.ts";
export { networkMountsCheck } from "./storage/network-mounts-probe.ts";
