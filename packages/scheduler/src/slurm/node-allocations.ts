// core: pure
import type { AllocatedNode } from "../allocations/allocation-source.ts";
import { sharedGpuGap } from "../allocations/gpu-share.ts";
import type { Gres } from "./gres.ts";
import type { SlurmJob } from "./job-records.ts";
import { hasState, type SlurmNode } from "./node.ts";
import { isSlurmFailure } from "./own-reasons.ts";

const noGresGap = "Slurm does not track GPUs. Define the gpu GRES in slurm.conf and gres.conf.";
const hiddenJobGap =
  "Slurm reports resources allocated to jobs that it does not list. If PrivateData includes jobs, make the server's user a Slurm operator.";

/**
 * @param node As it was when its jobs were read.
 * @param current A later reading, which determines the outage.
 */
export function allocationsOf(
  node: SlurmNode,
  active: readonly SlurmJob[],
  current: SlurmNode = node,
): AllocatedNode {
  const jobs = active.filter(({ state }) => state !== "COMPLETING");
  const { gpus: capacity, shares } = node.configured;
  // An exclusive job blocks all GPUs, including those that it did not request.
  const isWhole = jobs.length === 1 && jobs[0]?.isExclusive === true && hasState(node, "ALLOCATED");
  const gpusOf = (gres: Gres | undefined): number =>
    gres === undefined ? 0 : gres.gpus + (shares === 0 ? 0 : (gres.shares / shares) * capacity);
  const isDrained = hasState(current, "DRAIN", "FAIL", "MAINT", "MAINTENANCE");
  return {
    jobs: jobs
      .map(({ owner, gres }) => ({ job: owner, gpus: isWhole ? capacity : gpusOf(gres?.get(node.name)) }))
      .filter(({ gpus }) => gpus > 0),
    outage: hasState(current, "DOWN", "NOT_RESPONDING") ? "down" : isDrained ? "drained" : null,
    ...(isDrained && isSlurmFailure(current.reason) && { isFailure: true }),
    gap: gapOf(node, jobs),
  };
}

/** Checks the listed jobs against the node's own counters. */
function gapOf(node: SlurmNode, jobs: readonly SlurmJob[]): string | null {
  const { name, configured, used } = node;
  if (configured.devices === 0)
    return jobs.length > 0 || hasState(node, "ALLOCATED", "MIXED") ? noGresGap : null;
  if (used.shares > 0 || used.gpus < used.devices) return sharedGpuGap;
  const listed = jobs.reduce((sum, { gres }) => sum + (gres?.get(name)?.devices ?? 0), 0);
  return listed < used.devices || (jobs.length === 0 && hasState(node, "ALLOCATED")) ? hiddenJobGap : null;
}
