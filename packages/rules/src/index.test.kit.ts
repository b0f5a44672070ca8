// For the tests of other packages. Not included in the tarball.

export { complete } from "./complete-receiver.test.kit.ts";
