import {
  createSlurmEndReader,
  type JobEnd,
  type ReadPodEnd,
  readPodsEnd,
  type UnknownEnd,
} from "@ringrift/scheduler/internal/job-ends";
import type { KnownRank } from "../ranks/known-rank.ts";
import { ownerOf } from "../ranks/next-ranks.ts";

/** Queries Slurm or Kubernetes for the final state of the job of some exited ranks. */
export function createSchedulerEnd(
  readPodEnd: ReadPodEnd | undefined,
): (group: readonly KnownRank[], signal: AbortSignal) => Promise<JobEnd | UnknownEnd> {
  const readSlurmEnd = createSlurmEndReader(process.env);
  return async (group, signal) => {
    const { kind, id } = ownerOf(group);
    if (kind === "slurm") return await readSlurmEnd(id, signal);
    if (kind !== "kubernetes" || readPodEnd === undefined) return "none";
    const pods = new Map(group.map(({ containerId = "", owner, pod }) => [containerId, (pod ?? owner).name]));
    return await readPodsEnd(pods, readPodEnd);
  };
}
