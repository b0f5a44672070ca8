// core: pure
import type { SchedulerNode } from "./allocation-source.ts";
import { sharedGpuGap } from "./gpu-share.ts";
import { type Gres, parseGres } from "./slurm-gres.ts";
import type { Holding } from "./slurm-jobs.ts";

export interface SlurmNode {
  readonly name: string;
  /** The base state and its flags. */
  readonly states: readonly string[];
  readonly configured: Gres;
  readonly used: Gres;
}

const noGresGap = "Slurm does not track GPUs. Define the gpu GRES in slurm.conf and gres.conf.";
const hiddenJobGap =
  "Slurm reports resources allocated to jobs that it does not list. If PrivateData includes jobs, make the server's user a Slurm operator.";

/** Parses a line of `scontrol -d -o show nodes`. Null for other lines. */
export function parseNode(line: string): SlurmNode | null {
  const name = /^NodeName=(\S+)/.exec(line)?.[1];
  if (name === undefined) return null;
  return {
    name,
    states: / State=(\S+)/.exec(line)?.[1]?.split(/[^A-Z_]+/) ?? [],
    configured: parseGres(/ Gres=(\S+)/.exec(line)?.[1] ?? ""),
    used: parseGres(/ GresUsed=(\S+)/.exec(line)?.[1] ?? ""),
  };
}

export function allocationsOf(node: SlurmNode, holdings: readonly Holding[]): SchedulerNode {
  const { gpus: capacity, shares } = node.configured;
  // An exclusive job blocks all GPUs, including those that it did not request.
  const isWhole = holdings.length === 1 && holdings[0]?.isExclusive === true && hasState(node, "ALLOCATED");
  const gpusOf = (gres: Gres | undefined): number =>
    gres === undefined ? 0 : gres.gpus + (shares === 0 ? 0 : (gres.shares / shares) * capacity);
  const isDrained = hasState(node, "DRAIN", "FAIL", "MAINT", "MAINTENANCE");
  return {
    jobs: holdings
      .map(({ job, gres }) => ({ job, gpus: isWhole ? capacity : gpusOf(gres) }))
      .filter(({ gpus }) => gpus > 0),
    outage: hasState(node, "DOWN", "NOT_RESPONDING") ? "down" : isDrained ? "drained" : null,
    gap: gapOf(node, holdings),
  };
}

/** Checks the listed jobs against the node's own counters. */
function gapOf(node: SlurmNode, holdings: readonly Holding[]): string | null {
  const { configured, used } = node;
  if (configured.devices === 0)
    return holdings.length > 0 || hasState(node, "ALLOCATED", "MIXED") ? noGresGap : null;
  if (used.shares > 0 || used.gpus < used.devices) return sharedGpuGap;
  const listed = holdings.reduce((sum, { gres }) => sum + (gres?.devices ?? 0), 0);
  return listed < used.devices || (holdings.length === 0 && hasState(node, "ALLOCATED"))
    ? hiddenJobGap
    : null;
}

function hasState({ states }: SlurmNode, ...names: string[]): boolean {
  return names.some((name) => states.includes(name));
}
