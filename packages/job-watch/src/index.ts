export { createGpuJobs, type GpuJobsOptions } from "./owners/gpu-jobs.ts";
export type { MemoryTextReader } from "./owners/memory-text.ts";
export {
  createProcessOwners,
  type ProcessOwners,
  type ProcessOwnersOptions,
} from "./owners/process-owners.ts";
export { createRunWatch, type RunWatch, type RunWatchOptions } from "./ranks/run-watch.ts";
export { readTrainerModule } from "./ranks/trainer-module.ts";
