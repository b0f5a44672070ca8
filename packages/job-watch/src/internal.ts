// For RingRift packages only. These names can change in any version.

export { EndedJobs } from "./ended-jobs.ts";
export { createPodJobs } from "./pod-jobs.ts";
