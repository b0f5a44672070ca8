// For the tests of other packages. Not included in the tarball.

export { jobAdvice } from "./runs/job-advice.ts";
export { rankAt } from "./runs/rank.test.kit.ts";
