export { type DiskFault, injectDiskFaults } from "./full-disk.test.kit.ts";
export { makeUnreadable, scratchDirectory } from "./unreadable.test.kit.ts";
