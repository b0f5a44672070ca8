// For the tests of other packages. Not included in the tarball.

export { createSeededRandom, type SeededRandom } from "../sim/seeded-random.ts";
