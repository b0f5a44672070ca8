// core: pure
import { jobKey } from "@ringrift/jobs";
import type { JobRow, NodeHealth } from "@ringrift/protocol";
import type { JobNode } from "@ringrift/protocol/internal";
import { type HostGpu, hostGpus } from "../live/live-host.ts";
import { isSilent } from "../live/live-node.ts";

export interface JobGpu extends HostGpu {
  readonly node: string;
  /** Full utilization at low power draw, which is typical of waiting for other GPUs. */
  readonly isBusyWaiting: boolean;
}

/** A job on one of its nodes. */
export interface JobPart extends Pick<JobNode, "endedAt" | "fault"> {
  readonly node: NodeHealth;
  readonly isSilent: boolean;
  /** Only the GPUs that this job uses. */
  readonly gpus: readonly JobGpu[];
}

/** In the order of the job's nodes: worst first. */
export function jobParts(row: JobRow, nodes: readonly NodeHealth[], wallSeconds: number): readonly JobPart[] {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  return row.nodes.flatMap(({ node: id, endedAt, fault }) => {
    const node = byId.get(id);
    if (node === undefined) return [];
    return { node, endedAt, fault, isSilent: isSilent(node), gpus: gpusOn(node, row, wallSeconds) };
  });
}

function gpusOn(node: NodeHealth, row: JobRow, wallSeconds: number): readonly JobGpu[] {
  const key = jobKey(row, node.id);
  const processes = node.jobs?.find((job) => jobKey(job, node.id) === key)?.processes ?? [];
  const ranks = node.runs.find((run) => jobKey(run, node.id) === key)?.ranks ?? [];
  return hostGpus(node, node.gpus ?? [], wallSeconds).flatMap((gpu) => {
    // The driver lists no process on a lost GPU, but its rank still names it.
    const own = ranks.filter(
      (rank) => rank.gpu === gpu.busId && (rank.process !== "ended" || gpu.lostAt !== null),
    );
    if (own.length === 0 && !processes.some((each) => each.gpu === gpu.busId)) return [];
    return {
      ...gpu,
      node: node.id,
      isBusyWaiting: gpu.use !== null && own.some(({ load }) => load?.kind === "weak"),
    };
  });
}

/** A GPU is idle at or below this utilization, in percent. */
const idleUtilization = 1;

export function isIdle({ use }: JobGpu): boolean {
  return use !== null && use <= idleUtilization;
}

/** "GPU 5 of gpu-14", or "3 GPUs". */
export function gpusText(gpus: readonly JobGpu[]): string {
  const [first] = gpus;
  return first !== undefined && gpus.length === 1
    ? `GPU ${first.number} on ${first.node}`
    : `${gpus.length} GPUs`;
}

/** "gpu-14", or "3 nodes". */
export function nodesText(parts: readonly JobPart[]): string {
  const [first] = parts;
  return first !== undefined && parts.length === 1 ? first.node.id : `${parts.length} nodes`;
}

/** Selects the singular or plural form for a list. */
export function plural({ length }: readonly unknown[], one: string, several: string): string {
  return length === 1 ? one : several;
}
