// core: pure

/** One reading of the agent's clock, between two readings of CLOCK_MONOTONIC. All in seconds. */
export interface ClockSample {
  readonly monotonicBefore: number;
  readonly now: number;
  readonly monotonicAfter: number;
}

const toleranceSeconds = 1;

/**
 * The offset that converts status file timestamps to the agent's clock. It changes only when that
 * clock is stepped: with measurement jitter, a hung rank's last step would appear to advance.
 */
export function nextClockOffset(previous: number | null, sample: ClockSample): number {
  const min = sample.now - sample.monotonicAfter;
  const max = sample.now - sample.monotonicBefore;
  const isValid =
    previous !== null && previous >= min - toleranceSeconds && previous <= max + toleranceSeconds;
  // The upper bound, so that correcting an imprecise first sample can only move timestamps back.
  return isValid ? previous : max;
}
