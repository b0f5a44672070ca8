// core: pure
import { SchedulerError } from "@ringrift/protocol/internal";
import type { Presence } from "../work-scheduler.ts";

/**
 * Parses `scontrol --oneliner show nodes`. Unlike sinfo, it lists nodes outside all partitions, and all state flags.
 *
 * @throws SchedulerError for unrecognized output, which would otherwise look like deleted nodes
 */
export function parsePresence(output: string): ReadonlyMap<string, Presence> {
  const nodes = new Map<string, Presence>();
  for (const [line, name = ""] of output.matchAll(/^NodeName=(\S+).*/gm)) {
    const flags = / State=(\S+)/.exec(line)?.[1]?.split(/[^A-Z_]+/) ?? [];
    nodes.set(name, isLeaving(flags) ? "leaving" : "present");
  }
  if (nodes.size > 0 || output.startsWith("No nodes in the system")) return nodes;
  throw new SchedulerError("Failed to list Slurm nodes: scontrol returned unrecognized output.", {
    code: "SCHEDULER_FAILED",
  });
}

/** POWER_DOWN is only a request, and jobs may still be running. A broken physical node still needs repair when it is off. */
function isLeaving(flags: readonly string[]): boolean {
  const hasAny = (...names: string[]): boolean => names.some((name) => flags.includes(name));
  return hasAny("POWERING_DOWN", "POWERED_DOWN") && (hasAny("CLOUD") || !hasAny("DOWN", "DRAIN", "FAIL"));
}
