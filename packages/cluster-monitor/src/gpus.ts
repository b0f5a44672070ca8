// core: pure
import type { GpuList, GpuStatus, NodeHealth } from "@ringrift/protocol";
import { type GpuRow, jobOwnerOf } from "@ringrift/protocol/internal";

/** Every GPU of every node, with its last values and its last error. */
export function composeGpus(
  nodes: readonly NodeHealth[],
  { nowSeconds, wallSeconds }: { readonly nowSeconds: number; readonly wallSeconds: number },
): GpuList {
  const agents = nodes.filter((node) => node.role === "agent" && node.retired === null);
  return {
    schema: "ringrift.gpus/1",
    gpus: agents.flatMap((node) => (node.gpus ?? []).map((gpu) => gpuRow(node, gpu, nowSeconds))),
    unknownNodes: agents.filter((node) => node.gpus === null).map((node) => node.id),
    timestamp: wallSeconds,
  };
}

function gpuRow(node: NodeHealth, gpu: GpuStatus, nowSeconds: number): GpuRow {
  const check = node.checks.find(({ check }) => check === "gpu");
  const error = node.gpuErrors.findLast(({ gpu: bus }) => gpu.busId.toLowerCase().endsWith(bus));
  return {
    node: node.id,
    ...gpu,
    jobs:
      node.jobs
        ?.filter(({ processes }) => processes.some(({ gpu: bus }) => bus === gpu.busId))
        .map(jobOwnerOf) ?? null,
    ageSeconds: check === undefined ? null : Math.max(0, nowSeconds - check.observedAt),
    lastError: error === undefined ? null : { reason: error.reason, action: error.action, at: error.at },
  };
}
