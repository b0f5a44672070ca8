// core: pure

import { ElectionTimingError, validateTiming } from "@ringrift/consensus/internal";
import type { PeerTiming } from "@ringrift/protocol";
import type { PeerIdentity } from "@ringrift/protocol/internal";

type Election = NonNullable<PeerTiming["election"]>;

/**
 * Whether two voters may be in one cluster: the lease of either must be over before the other campaigns. Otherwise two of
 * them could hold a lease at once.
 */
export function electionsFit(own: Election | null, theirs: Election | null): boolean {
  if (own === null || theirs === null) return true;
  return holds(own, theirs) && holds(theirs, own);
}

function holds(leader: Election, { electionTimeoutMinMs, electionTimeoutMaxMs }: Election): boolean {
  try {
    validateTiming({ ...leader, electionTimeoutMinMs, electionTimeoutMaxMs });
    return true;
  } catch (error) {
    if (error instanceof ElectionTimingError) return false;
    throw error;
  }
}

/** In which times a linked peer differs from this node, in a sentence; null when it does not. */
export function timingWarning(own: PeerTiming, { nodeId, timing }: PeerIdentity): string | null {
  if (timing.heartbeatMs !== own.heartbeatMs)
    return `heartbeat interval is ${timing.heartbeatMs} ms on ${nodeId} but ${own.heartbeatMs} ms on this node: set the same RINGRIFT_HEARTBEAT_INTERVAL on every node`;
  const differs = (Object.keys(timing.election ?? {}) as (keyof Election)[]).find(
    (name) => own.election !== null && timing.election?.[name] !== own.election[name],
  );
  if (differs === undefined) return null;
  return `${differs} is ${timing.election?.[differs]} on ${nodeId} but ${own.election?.[differs]} on this node: use the same election timing on all servers`;
}

const mostWarnings = 20;

/** The warnings about all linked peers, each once. */
export function warningsOf(own: PeerTiming, links: Iterable<{ readonly peer: PeerIdentity }>): string[] {
  const warnings = new Set<string>();
  for (const { peer } of links) {
    const warning = warnings.size < mostWarnings ? timingWarning(own, peer) : null;
    if (warning !== null) warnings.add(warning);
  }
  return [...warnings];
}
