// For the tests of other packages. Not included in the tarball.

export { member, meshStatus } from "./mesh-status.test.kit.ts";
export { createHost, type Host, start } from "./overview.test.kit.ts";
