// For the tests of other packages. Not included in the tarball.

export { member, setUp, start } from "./orchestrator.test.kit.ts";
