// For the tests of other packages. Not included in the tarball.

export { bootId, emptyHost, nowSeconds, write, xid } from "./kernel-log.test.kit.ts";
export { createKernelLog, type KernelLogOptions } from "./kernel-log.ts";
export { kernelLogCheck, type LogNeeds, xidCheck } from "./kernel-log-checks.ts";
