// core: pure
import type { Allocation } from "@ringrift/protocol/internal";
import type { AllocatedNode } from "../allocations/allocation-source.ts";
import { migShare, sharedGpuGap } from "../allocations/gpu-share.ts";
import type { KubernetesNode } from "./node.ts";
import type { Pod } from "./pod.ts";

const draGap = "Pods use Dynamic Resource Allocation, which is not supported.";

export function allocationsOf(node: KubernetesNode, pods: readonly Pod[]): AllocatedNode {
  const jobs = new Map<string, Required<Allocation>>();
  const others = pods.filter(({ worker }) => worker === null);
  let gap = others.some(({ mayClaimGpus }) => mayClaimGpus) ? draGap : null;
  for (const { uid, gpus: request } of others) {
    if (request === null) continue;
    for (const [resource, units] of request.units) {
      if (!(units > 0)) continue;
      const share = shareOf(resource, node.gpuLabels);
      if (share < 1) gap ??= sharedGpuGap;
      const job = request.owner;
      const { gpus = 0, aliases = [] } = jobs.get(job.id) ?? {};
      jobs.set(job.id, { job, gpus: gpus + units * share, aliases: [...new Set([...aliases, uid])] });
    }
  }
  return {
    jobs: [...jobs.values()],
    outage: node.isNotReady ? "down" : node.drain && "drained",
    gap,
    slurmWorkers: pods.flatMap(({ worker }) => worker?.slurmName ?? []),
  };
}

/** GPUs per unit of the resource, from the node labels of GPU Feature Discovery. */
function shareOf(resource: string, labels: Readonly<Record<string, string>>): number {
  const name = resource.replace(/\.shared$/, "");
  // With the "single" MIG strategy, only the product label contains the profile.
  const device = migShare(`${name} ${labels[`${name}.product`] ?? ""}`);
  return device / Math.max(1, Number(labels[`${name}.replicas`]) || 1);
}
