// For the tests of other packages. Not included in the tarball.

export { rankAt } from "./runs/rank.test.kit.ts";
