// For RingRift packages only. These names can change in any version.

export { createJobRas } from "./nccl-ras/job-ras.ts";
export { hostUserName } from "./owners/identity-sources.ts";
export { createPodJobs } from "./pod-jobs.ts";
export { needsFreshGpuSamples } from "./ranks/fresh-samples.ts";
export { createJobStacks, type JobStackWatch } from "./stacks/job-stacks.ts";
export { noStacks } from "./stacks/node-stacks.ts";
