import type { AskKubernetes } from "@ringrift/kubernetes-client";
import { z } from "zod";
import type { Presence } from "../work-scheduler.ts";

/** Set once removal is decided. Cluster Autoscaler's DeletionCandidateOfClusterAutoscaler marks only a candidate. */
const removalTaints: ReadonlySet<string> = new Set([
  "ToBeDeletedByClusterAutoscaler",
  "karpenter.sh/disrupted",
  "karpenter.sh/disruption",
]);
/** Taints are only in the full Node object, so nodes are read individually instead of listed. */
const maxNodesPerQuery = 100;
const concurrency = 10;

const nodeSchema = z.object({
  metadata: z.object({ deletionTimestamp: z.string().nullish() }),
  spec: z.object({ taints: z.array(z.object({ key: z.string() })).nullish() }),
});

/** A node counts as deleted only if the API server reports this very Node as not found. @throws SchedulerError */
export async function readPresence(
  ask: AskKubernetes,
  names: readonly string[],
): Promise<ReadonlyMap<string, Presence>> {
  const found = new Map<string, Presence>();
  const queue = names.slice(0, maxNodesPerQuery).values();
  const work = async (): Promise<void> => {
    for (const name of queue)
      found.set(name, presenceOf(await ask(nodeSchema, `/api/v1/nodes/${encodeURIComponent(name)}`)));
  };
  await Promise.all(Array.from({ length: concurrency }, work));
  return found;
}

function presenceOf(node: z.infer<typeof nodeSchema> | null): Presence {
  if (node === null) return "deleted";
  const isTainted = node.spec.taints?.some(({ key }) => removalTaints.has(key)) ?? false;
  return isTainted || node.metadata.deletionTimestamp != null ? "leaving" : "present";
}
