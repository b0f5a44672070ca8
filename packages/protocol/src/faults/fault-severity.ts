// core: pure
// Apart from the schema of faults, which the live page must not load.
export const faultSeverities = ["info", "warning", "critical"] as const;
/** Who must act: `critical` a person now, `warning` a person this week, `info` nobody. */
export type FaultSeverity = (typeof faultSeverities)[number];

/** The worst severity among the faults; null for none. */
export function worstSeverity(faults: readonly { readonly severity: FaultSeverity }[]): FaultSeverity | null {
  return faultSeverities.findLast((worst) => faults.some(({ severity }) => severity === worst)) ?? null;
}

interface Urgency {
  readonly severity: FaultSeverity;
  readonly ageSeconds: number;
}

/** Worst first; of equal severity, the one that is open longest. */
export function byUrgency(a: Urgency, b: Urgency): number {
  const bySeverity = faultSeverities.indexOf(b.severity) - faultSeverities.indexOf(a.severity);
  return bySeverity === 0 ? b.ageSeconds - a.ageSeconds : bySeverity;
}
