// core: pure
import type { FaultKind, OpenFault } from "@ringrift/protocol";
import type { SlowdownCause } from "@ringrift/protocol/internal";
import type { PlacedRank } from "../runs/placed-rank.ts";

/** A slowdown can begin late in the preceding window, and a check can take minutes to find a fault. */
const slackSeconds = { before: 60, after: 180 } as const;

const ofClock: readonly FaultKind[] = ["gpu_slowed", "gpu_overheating", "gpu_differs"];
const ofInput: readonly FaultKind[] = [
  "disk_slow",
  "disk_hung",
  "disk_errors",
  "array_degraded",
  "network_mount_down",
  "volume_disconnected",
  "swapping",
  "memory_pressure",
  "cpu_overheating",
  "cpus_missing",
  "clock_source_slow",
  "port_down",
  "port_slow",
  "port_errors",
  "port_flapping",
  "port_hung",
  "pcie_link_slow",
];

/** The faults that can produce each cause. */
const relatedKinds: Readonly<Record<SlowdownCause["kind"], readonly FaultKind[]>> = {
  gpu_throttled: [...ofClock, "gpu_odd"],
  data_loader: [...ofInput, "disk_pressure"],
  cpu_contention: ["overloaded", "cpus_missing", "cpu_overheating"],
  cpu_quota: [],
  // Without those that a heavier phase of the job can cause.
  node_fault: [
    ...ofClock,
    ...ofInput,
    "gpu_pcie_slow",
    "gpu_pcie_lanes_missing",
    "nvlink_down",
    "nvlink_errors",
    "nvlink_fabric_error",
  ],
};

export interface SlowdownOnset {
  readonly ranks: readonly PlacedRank[];
  readonly ageSeconds: number;
  readonly windowSeconds: number;
  readonly known: SlowdownCause | null;
  faultsOf(node: string): readonly OpenFault[];
}

/** Adds a node fault that began with the slowdown. It is the cause if no rank's signal is. */
export function withNodeFault(cause: SlowdownCause | null, onset: SlowdownOnset): SlowdownCause | null {
  const related: readonly string[] = relatedKinds[cause?.kind ?? "node_fault"];
  const ranks = onset.ranks.filter(({ node }) => (cause?.node ?? node) === node);
  for (const [node, own] of Map.groupBy(ranks, (rank) => rank.node)) {
    const found = onset
      .faultsOf(node)
      .find(
        (fault) =>
          related.includes(fault.kind) && canSlow(fault, own, cause) && beganWith(onset, node, fault),
      );
    if (found === undefined) continue;
    const fault = { node, kind: found.kind, subject: found.subject };
    const text = `${found.summary} (on ${node})`;
    return cause === null
      ? {
          kind: "node_fault",
          node,
          rank: null,
          ranks: [],
          text,
          evidence: "the fault began with the slowdown",
          fault,
        }
      : { ...cause, evidence: `${cause.evidence}; ${text}`, fault };
  }
  return cause;
}

function canSlow(
  { kind, subject, severity }: OpenFault,
  ranks: readonly PlacedRank[],
  cause: SlowdownCause | null,
): boolean {
  // The warning also covers a GPU that is hot but not throttled.
  const isHarmless =
    severity === "info" || (kind === "gpu_overheating" && severity === "warning" && cause === null);
  return !isHarmless && (!subject.startsWith("gpu:") || ranks.some(({ gpu }) => subject === `gpu:${gpu}`));
}

function beganWith(
  { ageSeconds, windowSeconds, known }: SlowdownOnset,
  node: string,
  fault: OpenFault,
): boolean {
  // An intermittent fault restarts its age.
  if (known?.fault?.node === node && known.fault.kind === fault.kind && known.fault.subject === fault.subject)
    return true;
  const lateSeconds = ageSeconds - fault.ageSeconds;
  return (
    lateSeconds >= -windowSeconds - slackSeconds.before && lateSeconds <= windowSeconds + slackSeconds.after
  );
}
