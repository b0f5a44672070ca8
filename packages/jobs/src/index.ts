export { jobFaults } from "./job-faults.ts";
export { jobKey } from "./job-key.ts";
export { composeJobs } from "./jobs.ts";
export { type RunNode, type RunningJob, type RunningJobs, runningJobs } from "./running-jobs.ts";
export { type JudgedRun, judgeRun } from "./runs/judge-run.ts";
export type { JobRun, PlacedRank } from "./runs/placed-rank.ts";
