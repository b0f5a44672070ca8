// core: pure
import type { OpenFault } from "@ringrift/protocol";
import { isCausedByLostGpu } from "@ringrift/protocol/internal";
import type { JobRun } from "./runs/placed-rank.ts";

/**
 * The faults of a node that can affect a job, those of its own GPUs first. Jobs share nodes, so a fault of any other GPU
 * counts only while the GPU of a rank is unknown.
 */
export function reachingFaults(
  { ranks }: JobRun,
  node: string,
  faults: readonly OpenFault[],
): readonly OpenFault[] {
  if (faults.length === 0) return faults;
  const gpus = ranks.flatMap((rank) => (rank.node === node ? [rank.gpu, ...(rank.otherGpus ?? [])] : []));
  const isUnknown = gpus.length === 0 || gpus.includes(null);
  const isOwn = ({ subject }: OpenFault): boolean => gpus.some((gpu) => subject === `gpu:${gpu}`);
  // The side effects of a lost GPU have no alert of their own.
  const hasLostGpu = faults.some(({ kind }) => kind === "gpu_lost");
  return faults
    .filter((fault) => !(hasLostGpu && isCausedByLostGpu(fault)))
    .filter((fault) => isUnknown || isOwn(fault) || !fault.subject.startsWith("gpu:"))
    .sort((a, b) => Number(isOwn(b)) - Number(isOwn(a)));
}
