// For the tests of other packages. Not included in the tarball.

export { mountsBelow } from "@ringrift/probe-kit/internal";
export { judgeRuntimes } from "./host/container-runtime.ts";
export { type WatchedHost, watchedHost } from "./host/host-files.test.kit.ts";
export { judgeKernel } from "./host/kernel-state.ts";
export { judgeProcesses } from "./host/processes.ts";
export { judgeServices } from "./host/services.ts";
