// For RingRift packages only. Agents load this entry, so it must not import the servers' code.

export { unlessSlow } from "../query-pacing.ts";
export { areJobsHidden } from "../slurm/privacy.ts";
export type { JobEnd, UnknownEnd } from "./job-end.ts";
export { type ReadPodEnd, readPodEnd, readPodsEnd } from "./pod-queries.ts";
export type { SlurmIdentity } from "./slurm-identity.ts";
export {
  createSlurmEndReader,
  readRequeueTarget,
  readSlurmIdentity,
  shareJobQueries,
} from "./slurm-queries.ts";
export type { RequeueTarget } from "./slurm-requeue.ts";
