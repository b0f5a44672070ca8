// core: pure
import type { CheckReport } from "@ringrift/protocol";
import type { SetupNote } from "@ringrift/protocol/internal";

/** The sources that a setup note can name, the most important first, with what goes undetected without them. */
const undetected = {
  "kernel log": "kernel errors (including Xids)",
  "host processes": "leaked GPU memory, stopped services",
  "systemd units": "failed units",
  "container runtime": "runtime failures",
  "drive health": "failing drives",
} as const;
export type MonitoredSource = keyof typeof undetected;
const allSources = Object.keys(undetected) as MonitoredSource[];

/** The sources that these checks name in `details.notMonitored`. */
export function unmonitoredSources(checks: readonly Pick<CheckReport, "details">[]): string[] {
  const lists = checks.map(({ details }) => details.notMonitored).filter(Array.isArray);
  return allSources.filter((source) => lists.some((list) => list.includes(source)));
}

/**
 * One note for all nodes; undefined if everything is monitored.
 * @param nodes The unmonitored sources of each node.
 */
export function setupNote(nodes: readonly (readonly string[])[]): SetupNote | undefined {
  const affected = nodes.filter((sources) => sources.length > 0);
  const sources = allSources.filter((source) => affected.some((list) => list.includes(source)));
  if (sources.length === 0) return undefined;
  const scope = nodes.length === 1 ? "" : ` (${affected.length} of ${nodes.length} nodes)`;
  const impact = sources
    .map((source) => undetected[source])
    .join(", ")
    .replace(/, (?=[^,]*$)/, " or ");
  return {
    title: `Not monitored: ${sources.join(", ")}${scope}`,
    text: `RingRift cannot detect ${impact}. This is normal without root or in a rented container. For full coverage, run it as root on the host.`,
  };
}
