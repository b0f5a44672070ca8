// For the tests of other packages. Not included in the tarball.

export { judgeRuntimes } from "./host/container-runtime.ts";
export { createDisksProbe } from "./host/disks.ts";
export { infinibandCheck } from "./host/infiniband-probe.ts";
export { judgeKernel } from "./host/kernel-state.ts";
export { judgeLoad } from "./host/load.ts";
export { mountsBelow } from "./host/mount-table.ts";
export { chooseProcesses, type KnownProcess, nextKnown } from "./host/process-table.ts";
export { judgeProcesses, processesCheck } from "./host/processes.ts";
export { judgeServices } from "./host/services.ts";
export {
  nextTrends,
  type TransportTrends,
  transportFaults,
  transportLimits,
} from "./host/transport-errors.ts";
export { redirects, switchPortsBetween } from "./parts/acs.ts";
