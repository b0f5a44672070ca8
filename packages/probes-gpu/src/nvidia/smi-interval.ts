// core: pure

export const defaultSmiIntervalSeconds = 30;

export interface SmiInterval {
  /** The polling interval that the operator set. */
  readonly nvidiaSmiIntervalSeconds?: number | null | undefined;
}

/** How many times longer than the default the interval is; at least 1. */
export function intervalScale({ nvidiaSmiIntervalSeconds }: SmiInterval): number {
  return Math.max(1, (nvidiaSmiIntervalSeconds ?? 0) / defaultSmiIntervalSeconds);
}
