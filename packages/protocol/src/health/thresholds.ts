// core: pure
/** One threshold with its variable, unit, default and range. */
export interface Threshold {
  readonly env: string;
  readonly unit: "ratio" | "seconds" | "count" | "score" | "hours" | "days";
  readonly default: number;
  readonly min: number;
  readonly max: number;
  readonly meaning: string;
}

/** Every threshold of the system; `docs/reference/thresholds.md` is generated from this table. */
export const thresholds = {
  ERROR_RATE_WARNING: row(
    "ERROR_RATE_WARNING",
    "ratio",
    [0.3, 0, 1],
    "error rate above which a component reports a warning",
  ),
  ERROR_RATE_CRITICAL: row(
    "ERROR_RATE_THRESHOLD",
    "ratio",
    [0.5, 0, 1],
    "error rate above which a component is degraded",
  ),
  ERROR_WINDOW_SECONDS: row("ERROR_WINDOW", "seconds", [300, 1, 86_400], "time window for counting errors"),
  ERROR_MINIMUM_SAMPLES: row(
    "ERROR_MINIMUM_SAMPLES",
    "count",
    [10, 1, 100_000],
    "minimum number of samples for computing an error rate",
  ),
  INACTIVITY_SECONDS: row(
    "INACTIVITY",
    "seconds",
    [1800, 1, 604_800],
    "inactivity timeout after which a component is degraded",
  ),
  ERROR_BURST: row(
    "ERROR_BURST",
    "count",
    [10, 1, 100_000],
    "number of nodes with a new critical alert within RINGRIFT_ERROR_WINDOW that pauses training, if they are at least 10% of the cluster; jobs, custom checks and rules are excluded",
  ),
  JOB_SPEED_WINDOW_SECONDS: row(
    "JOB_SPEED_WINDOW",
    "seconds",
    [60, 10, 3600],
    "minimum length of the windows in which a job's speed is measured; 3 slow windows are a slowdown",
  ),
  NODE_UNHEALTHY_FAILURES: row(
    "NODE_UNHEALTHY_FAILURES",
    "count",
    [3, 1, 100],
    "consecutive failed checks before a node is unhealthy",
  ),
  NODE_EVICTED_FAILURES: row(
    "NODE_EVICTED_FAILURES",
    "count",
    [5, 2, 100],
    "consecutive failed checks before an unhealthy node enters the API state `evicted`; this does not drain it",
  ),
  NODE_RECOVERY_PASSES: row(
    "NODE_RECOVERY_PASSES",
    "count",
    [3, 1, 100],
    "consecutive passed checks before an unhealthy node is healthy again",
  ),
  CIRCUIT_OPEN_FAILURES: row(
    "CIRCUIT_OPEN_FAILURES",
    "count",
    [5, 1, 1000],
    "consecutive failures that open a circuit breaker",
  ),
  CIRCUIT_HALF_OPEN_SECONDS: row(
    "CIRCUIT_HALF_OPEN",
    "seconds",
    [60, 1, 86_400],
    "time before an open circuit breaker allows a retry (half-open)",
  ),
  SCORE_HEALTHY: row("SCORE_HEALTHY", "score", [80, 0, 100], "minimum score for the HEALTHY level"),
  SCORE_DEGRADED: row("SCORE_DEGRADED", "score", [60, 0, 100], "minimum score for the DEGRADED level"),
  SCORE_UNHEALTHY: row(
    "SCORE_UNHEALTHY",
    "score",
    [40, 0, 100],
    "minimum score for the UNHEALTHY level; lower scores are CRITICAL",
  ),
  PAUSE_SCORE: row("PAUSE_SCORE", "score", [40, 0, 100], "raw score below which training pauses"),
  PAUSE_OFFLINE_RATIO: row(
    "PAUSE_OFFLINE_RATIO",
    "ratio",
    [0.5, 0, 1],
    "fraction of unhealthy or offline nodes at which training pauses",
  ),
  RESUME_SCORE: row("RESUME_SCORE", "score", [60, 0, 100], "minimum raw score for resuming training"),
  RESUME_QUIET_SECONDS: row(
    "RESUME_QUIET",
    "seconds",
    [120, 0, 86_400],
    "time without any pause condition before training resumes",
  ),
  REPORT_STALE_SECONDS: row(
    "REPORT_STALE",
    "seconds",
    [60, 5, 86_400],
    "age at which a node's report is stale",
  ),
  CLOCK_OFFSET_SECONDS: row(
    "CLOCK_OFFSET",
    "seconds",
    [0.5, 0.001, 3600],
    "clock offset from the servers and the time source above which a node is degraded",
  ),
  CREDENTIAL_WARNING_DAYS: row(
    "CREDENTIAL_WARNING",
    "days",
    [14, 0, 36_500],
    "days before a certificate or the last key in a keyring expires at which a node is degraded",
  ),
  CREDENTIAL_CRITICAL_DAYS: row(
    "CREDENTIAL_CRITICAL",
    "days",
    [0, 0, 36_500],
    "days before expiry at which a node is unhealthy; 0 means once expired",
  ),
} as const;

export type ThresholdName = keyof typeof thresholds;
export type ThresholdValues = { readonly [Name in ThresholdName]: number };

/**
 * The default thresholds. `processThresholds()` returns them with environment overrides applied.
 *
 * @example
 * import { HealthThresholds } from "@ringrift/protocol";
 *
 * console.log(HealthThresholds.ERROR_RATE_WARNING); // 0.3
 * console.log(HealthThresholds.ERROR_RATE_CRITICAL); // 0.5
 */
export const HealthThresholds: ThresholdValues = Object.fromEntries(
  Object.entries(thresholds).map(([name, threshold]) => [name, threshold.default]),
) as ThresholdValues;

function row(
  variable: string,
  unit: Threshold["unit"],
  [standard, min, max]: readonly [standard: number, min: number, max: number],
  meaning: string,
): Threshold {
  return { env: `RINGRIFT_${variable}`, unit, default: standard, min, max, meaning };
}
