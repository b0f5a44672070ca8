import {
  createSlurmEndReader,
  type JobEnd,
  type ReadPodEnd,
  readPodsEnd,
  type UnknownEnd,
  unlessSlow,
} from "@ringrift/scheduler/internal/job-ends";
import type { KnownRank } from "../ranks/known-rank.ts";
import { ownerOf } from "../ranks/next-ranks.ts";

/** Queries Slurm or Kubernetes for the final state of the job of some exited ranks. */
export function createSchedulerEnd(
  readPodEnd: ReadPodEnd | undefined,
  nowSeconds: () => number,
): (group: readonly KnownRank[], signal: AbortSignal) => Promise<JobEnd | UnknownEnd> {
  const readSlurmEnd = createSlurmEndReader(process.env);
  /** A slow query must not delay the agent's report. It continues, and the next call for the same ranks takes its result. */
  const pending = new WeakMap<readonly KnownRank[], Promise<JobEnd | UnknownEnd>>();
  return async (group, signal) => {
    const { kind, id } = ownerOf(group);
    if (kind === "slurm") {
      const startedAt = group[0]?.startedAt ?? null;
      const wallStart = startedAt === null ? null : startedAt + Date.now() / 1000 - nowSeconds();
      const query = pending.get(group) ?? readSlurmEnd(id, signal, wallStart);
      pending.set(group, query);
      const end = await unlessSlow(query);
      if (end !== undefined) pending.delete(group);
      return end ?? "ending";
    }
    if (kind !== "kubernetes" || readPodEnd === undefined) return "none";
    const pods = new Map(group.map(({ containerId = "", owner, pod }) => [containerId, (pod ?? owner).name]));
    return await readPodsEnd(pods, readPodEnd);
  };
}
