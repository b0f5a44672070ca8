// For RingRift packages only. These names can change in any version.

export { faultRole } from "@ringrift/diagnosis/internal";
export { unknownNode } from "./api/routes.ts";
export { shownRepairs } from "./api/shown-repairs.ts";
export { jobProjection, type StoredJob } from "./job-history/job-records.ts";
export type { RequeueRecords } from "./job-history/requeue-records.ts";
export { notifierFacts } from "./leader/notifier-facts.ts";
