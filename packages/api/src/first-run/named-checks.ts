// core: pure

import { unmonitoredSources } from "@ringrift/presentation/internal";
import type { NodeHealth, SignalState } from "@ringrift/protocol";
import type { NamedCheck } from "@ringrift/protocol/internal";
import { capitalized } from "@ringrift/protocol/internal";

/** Display names for checks whose ID is not descriptive enough. */
const names: Readonly<Record<string, string>> = {
  conntrack: "Connection tracking",
  cpu: "CPU",
  "disk-io": "Disk I/O",
  disks: "Disk space",
  files: "Open files",
  infiniband: "InfiniBand",
  machine: "System",
  parts: "Hardware inventory",
  pressure: "Resource pressure",
};

const order: readonly SignalState[] = ["unhealthy", "degraded", "unknown", "healthy"];

/** The checks that apply to the host, worst first. A check that has not completed a run is unknown. */
export function namedChecks({
  checks,
  pendingChecks,
}: Pick<NodeHealth, "checks" | "pendingChecks">): NamedCheck[] {
  // A check that could read only some of its sources has not passed.
  const done = checks
    .filter((check) => check.state !== "healthy" || unmonitoredSources([check]).length === 0)
    .map(({ check, state, reason }) => ({ name: nameOf(check), state, text: reason }));
  const pending = pendingChecks.map((check) => ({
    name: nameOf(check),
    state: "unknown" as const,
    text: "has not run yet",
  }));
  return [...done, ...pending]
    .filter(({ state }) => state !== "not_applicable")
    .sort((a, b) => order.indexOf(a.state) - order.indexOf(b.state) || a.name.localeCompare(b.name));
}

function nameOf(check: string): string {
  const words = check.replaceAll("-", " ");
  const name = Object.hasOwn(names, check) ? names[check] : undefined;
  return name ?? capitalized(words);
}
