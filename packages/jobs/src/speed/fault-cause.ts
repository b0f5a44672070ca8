// core: pure
import type { OpenFault } from "@ringrift/protocol";
import { catalogEntry, type SlowdownCause } from "@ringrift/protocol/internal";
import type { PlacedRank } from "../runs/placed-rank.ts";

/** A slowdown can begin late in the preceding window, and a check can take minutes to find a fault. */
const slackSeconds = { before: 60, after: 180 } as const;

export interface SlowdownOnset {
  readonly ranks: readonly PlacedRank[];
  readonly ageSeconds: number;
  readonly windowSeconds: number;
  readonly known: SlowdownCause | null;
  faultsOf(node: string): readonly OpenFault[];
}

/** Adds a node fault that began with the slowdown. It is the cause if no rank's signal is. */
export function withNodeFault(cause: SlowdownCause | null, onset: SlowdownOnset): SlowdownCause | null {
  const ranks = onset.ranks.filter(({ node }) => (cause?.node ?? node) === node);
  for (const [node, own] of Map.groupBy(ranks, (rank) => rank.node)) {
    const found = onset
      .faultsOf(node)
      .find((fault) => canSlow(fault, own, cause) && beganWith(onset, node, fault));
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
  if (!catalogEntry(kind)?.slows?.some((slowed) => slowed === (cause?.kind ?? "node_fault"))) return false;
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
