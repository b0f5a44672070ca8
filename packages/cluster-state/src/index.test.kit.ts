// For the tests of other packages. Not included in the tarball.

export { lostGpu, member, meshStatus, start } from "./mesh-status.test.kit.ts";
