// core: pure
import type { HealthStatus } from "./health.ts";
import type { ThresholdValues } from "./thresholds.ts";

/** What was seen of something that works again and again. */
export interface Activity {
  /** Failures, and failures with successes, in the sliding window. */
  readonly failed: number;
  readonly total: number;
  /** Time since its last sign of work; null where it may be idle. */
  readonly quietSeconds: number | null;
}

export interface ActivityVerdict {
  readonly status: HealthStatus;
  /** Empty where all is well. A healthy verdict with a text is a warning. */
  readonly message: string;
  /** 0-1; null below the minimum of samples. */
  readonly errorRate: number | null;
}

/** The health of something by its error rate and its idle time. Exactly at a limit nothing happens yet. */
export function judgeActivity(
  { failed, total, quietSeconds }: Activity,
  thresholds: ThresholdValues,
): ActivityVerdict {
  const { ERROR_RATE_CRITICAL, ERROR_RATE_WARNING, ERROR_MINIMUM_SAMPLES, INACTIVITY_SECONDS } = thresholds;
  const errorRate = total < ERROR_MINIMUM_SAMPLES ? null : failed / total;
  const isAbove = (limit: number): boolean => errorRate !== null && errorRate > limit;
  const above = (limit: number): string => `error rate ${percent(errorRate ?? 0)} is above ${percent(limit)}`;
  const verdict = (status: HealthStatus, message: string): ActivityVerdict => ({
    status,
    message,
    errorRate,
  });
  if (errorRate === 1) return verdict("unhealthy", `error rate 100%: the last ${total} operations failed`);
  if (isAbove(ERROR_RATE_CRITICAL)) return verdict("degraded", above(ERROR_RATE_CRITICAL));
  if (quietSeconds !== null && quietSeconds > INACTIVITY_SECONDS)
    return verdict("degraded", `no activity for more than ${INACTIVITY_SECONDS} s`);
  return verdict("healthy", isAbove(ERROR_RATE_WARNING) ? above(ERROR_RATE_WARNING) : "");
}

function percent(ratio: number): string {
  return `${Math.round(ratio * 1000) / 10}%`;
}
