// For the tests of other packages. Not included in the tarball.

export { judgeRuntimes } from "./host/container-runtime.ts";
export { type WatchedHost, watchedHost } from "./host/host-files.test.kit.ts";
export { judgeKernel } from "./host/kernel-state.ts";
export { mountsBelow } from "./host/mount-table.ts";
export { judgeProcesses } from "./host/processes.ts";
export { judgeServices } from "./host/services.ts";
