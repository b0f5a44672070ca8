// For the tests of other packages. Not included in the tarball.

export { jobFacts, track } from "./core/job-facts.test.kit.ts";
