// For the tests of other packages. Not included in the tarball.

export { createHost, type Host, type HostPlan } from "./host.test.kit.ts";
