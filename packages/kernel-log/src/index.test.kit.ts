// For the tests of other packages. Not included in the tarball.

export { emptyHost, nowSeconds, write, xid } from "./kernel-log.test.kit.ts";
