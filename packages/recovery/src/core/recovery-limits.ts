// core: pure

/** The safety limits of automation. A server's values follow its rules file, so read them at each use. */
export interface RecoveryLimits {
  /** A new leader does nothing for so long. */
  readonly newLeaderSeconds: number;
  readonly drainsPerHour: number;
  /** Share of all nodes that may be drained at once. */
  readonly drainedShare: number;
  /** This many nodes may be drained at once, whatever their share. The default is 1. */
  readonly drainedNodes?: number;
  /** Share of all nodes that may be ill; up to ten nodes it is `illNodes` of them. */
  readonly illShare: number;
  readonly illNodes: number;
  /** A person who lets a drained node work again is right for so long. */
  readonly personSeconds: number;
  /** A fault that only one check sees must last so long. */
  readonly faultSeconds: number;
  /** A repaired node must be well for so long. */
  readonly wellSeconds: number;
  /** The drain from which on a node stays drained, counted over `memorySeconds`. */
  readonly lastReturn: number;
  readonly memorySeconds: number;
  /** @internal How long a job must be stuck before it is restarted. The default is 5 minutes. */
  readonly hangGraceSeconds?: number;
}

/** The defaults, which the `limits` section of the rules file overrides. */
export const recoveryLimits: RecoveryLimits = {
  newLeaderSeconds: 600,
  drainsPerHour: 6,
  drainedShare: 0.1,
  drainedNodes: 1,
  illShare: 0.2,
  illNodes: 2,
  personSeconds: 86_400,
  faultSeconds: 60,
  wellSeconds: 60,
  lastReturn: 3,
  memorySeconds: 28 * 86_400,
};

/** How many of this many nodes may be drained automatically at once. */
export function maxDrained(nodeCount: number, { drainedShare, drainedNodes = 1 }: RecoveryLimits): number {
  // In floating point, 29% of 100 is just below 29.
  return Math.max(drainedNodes, Math.floor(nodeCount * drainedShare + 1e-9));
}
