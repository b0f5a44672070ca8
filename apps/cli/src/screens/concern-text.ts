// core: pure

import type { Cause } from "@ringrift/presentation/internal";
import type { OpenFault } from "@ringrift/protocol";
import { durationText, joinGpuFaults, type StatusNode } from "@ringrift/protocol/internal";

const mostJobs = 2;
const mostNamed = 8;
/** Stands where a fault is of no node. */
export const clusterName = "cluster";

/** The node, or how many there are. An incident that only one node has confirmed belongs to the cluster. */
export function causeName({ id, nodes }: Pick<Cause, "id" | "nodes">): string {
  return id ?? (nodes.length < 2 ? clusterName : `${nodes.length} nodes`);
}

/** "gpu-1, gpu-2 and 10 more". */
export function namesText(nodes: readonly string[]): string {
  const more = nodes.length - mostNamed;
  return `${nodes.slice(0, mostNamed).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}

export function isOfConcern({ severity }: Pick<OpenFault, "severity">): boolean {
  return severity !== "info";
}

/** What happened, since when, and what it hit, as in "GPU 5 fell off the bus (Xid 79), 48 min, job 88121 lost 8 ranks". */
export function concernText(
  { fault, isNew }: Pick<Cause, "fault" | "isNew">,
  nodes: readonly StatusNode[],
): string {
  const causes = nodes.flatMap(({ faults }) => joinGpuFaults(faults, null).filter(isOfConcern));
  const more = causes.length - nodes.length;
  const jobs = [...new Set(nodes.flatMap(({ hitJobs }) => hitJobs))];
  if (fault.backSeconds !== undefined) return fault.summary;
  return [
    fault.summary,
    ...(isNew && isOfConcern(fault) ? ["new"] : []),
    ...(fault.ageSeconds < 1 ? [] : [durationText(fault.ageSeconds)]),
    ...(more <= 0 ? [] : [`and ${more} more ${more === 1 ? "fault" : "faults"}`]),
    ...jobs.slice(0, mostJobs),
    ...(jobs.length > mostJobs ? [`and ${jobs.length - mostJobs} more jobs`] : []),
  ].join(", ");
}
