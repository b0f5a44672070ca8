import { hasKubernetes } from "@ringrift/kubernetes-client";
import type { ClusterAllocations } from "@ringrift/protocol/internal";
import { hasSlurm } from "@ringrift/scheduler/internal";
import { combineSources } from "./combine-sources.ts";
import { createKubernetesSource } from "./kubernetes-source.ts";
import { createSlurmSource } from "./slurm-source.ts";

/** Reads which jobs hold GPUs on the given nodes. A call never rejects, and settles within about 20 s. */
export function createAllocationReader(
  env: Readonly<Record<string, string | undefined>> = process.env,
  jobLabels: readonly string[] = [],
): (nodeIds: readonly string[]) => Promise<ClusterAllocations> {
  return combineSources([
    ...(hasSlurm(env) ? [createSlurmSource(env)] : []),
    ...(hasKubernetes(env) ? [createKubernetesSource(env, jobLabels)] : []),
  ]);
}
