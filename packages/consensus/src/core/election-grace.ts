/** Up to this size, a server's longest pauses fit well within the election timeout. */
const smallClusterMembers = 256;
const graceMsPerMember = 1.5;
const maxGraceMs = 3_000;

/**
 * How much longer than the election timeout a leader and its followers wait for each other. Evaluations, scrapes and
 * queued agent messages delay a server in proportion to the cluster's size, and a new leader would have the same load.
 * Safety does not depend on it, because the lease is not extended.
 */
export function electionGraceMs(members: number): number {
  return Math.min(maxGraceMs, Math.max(0, members - smallClusterMembers) * graceMsPerMember);
}
