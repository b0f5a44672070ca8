// core: pure
import type { Drain } from "@ringrift/protocol";
import { clip } from "@ringrift/protocol/internal";

const maxJobIds = 8;

export type JobCount = Pick<Drain, "jobs" | "jobIds">;

export const unknownJobs: JobCount = { jobs: null, jobIds: [] };

export function countJobs(ids: readonly string[]): JobCount {
  return { jobs: ids.length, jobIds: ids.slice(0, maxJobIds).map((id) => clip(id, 100)) };
}

/** The sum is 0 only if every part is known to be 0. */
export function sumJobs(parts: readonly JobCount[]): JobCount {
  const total = parts.reduce((sum, { jobs }) => sum + (jobs ?? 0), 0);
  if (total === 0 && parts.some(({ jobs }) => jobs === null)) return unknownJobs;
  return { jobs: total, jobIds: parts.flatMap(({ jobIds }) => jobIds).slice(0, maxJobIds) };
}
