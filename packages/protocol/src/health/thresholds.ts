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

/** Every threshold of the system; `docs/thresholds.md` is generated from this table. */
export const thresholds = {
  ERROR_RATE_WARNING: row(
    "ERROR_RATE_WARNING",
    "ratio",
    [0.3, 0, 1],
    "error rate above which a component has a warning",
  ),
  ERROR_RATE_CRITICAL: row(
    "ERROR_RATE_THRESHOLD",
    "ratio",
    [0.5, 0, 1],
    "error rate above which a component is degraded",
  ),
  ERROR_WINDOW_SECONDS: row("ERROR_WINDOW", "seconds", [300, 1, 86_400], "time for which errors are counted"),
  ERROR_MINIMUM_SAMPLES: row(
    "ERROR_MINIMUM_SAMPLES",
    "count",
    [10, 1, 100_000],
    "number of samples that an error rate needs",
  ),
  INACTIVITY_SECONDS: row(
    "INACTIVITY",
    "seconds",
    [1800, 1, 604_800],
    "time without activity after which a component is degraded",
  ),
  ERROR_BURST: row(
    "ERROR_BURST",
    "count",
    [10, 1, 100_000],
    "nodes with a new critical alert within RINGRIFT_ERROR_WINDOW that pause training, if they are at least 10 % of all; alerts of your own checks and rules do not count",
  ),
  NODE_UNHEALTHY_FAILURES: row(
    "NODE_UNHEALTHY_FAILURES",
    "count",
    [3, 1, 100],
    "failed checks in a row after which a node is unhealthy",
  ),
  NODE_EVICTED_FAILURES: row(
    "NODE_EVICTED_FAILURES",
    "count",
    [5, 2, 100],
    "failed checks in a row after which an unhealthy node gets the API state `evicted`; this does not drain it",
  ),
  NODE_RECOVERY_PASSES: row(
    "NODE_RECOVERY_PASSES",
    "count",
    [3, 1, 100],
    "passed checks in a row after which an unhealthy node is healthy again",
  ),
  CIRCUIT_OPEN_FAILURES: row(
    "CIRCUIT_OPEN_FAILURES",
    "count",
    [5, 1, 1000],
    "failures in a row that open a circuit breaker",
  ),
  CIRCUIT_HALF_OPEN_SECONDS: row(
    "CIRCUIT_HALF_OPEN",
    "seconds",
    [60, 1, 86_400],
    "time after which an open circuit breaker allows a new try",
  ),
  SCORE_HEALTHY: row("SCORE_HEALTHY", "score", [80, 0, 100], "score from which the system is HEALTHY"),
  SCORE_DEGRADED: row("SCORE_DEGRADED", "score", [60, 0, 100], "score from which the system is DEGRADED"),
  SCORE_UNHEALTHY: row(
    "SCORE_UNHEALTHY",
    "score",
    [40, 0, 100],
    "score from which the system is UNHEALTHY, below it CRITICAL",
  ),
  PAUSE_SCORE: row("PAUSE_SCORE", "score", [40, 0, 100], "raw score below which training pauses"),
  PAUSE_OFFLINE_RATIO: row(
    "PAUSE_OFFLINE_RATIO",
    "ratio",
    [0.5, 0, 1],
    "share of unhealthy or offline nodes at which training pauses",
  ),
  RESUME_SCORE: row("RESUME_SCORE", "score", [60, 0, 100], "raw score from which paused training may resume"),
  RESUME_QUIET_SECONDS: row(
    "RESUME_QUIET",
    "seconds",
    [120, 0, 86_400],
    "time without a reason to pause, after which training resumes",
  ),
  REPORT_STALE_SECONDS: row(
    "REPORT_STALE",
    "seconds",
    [60, 5, 86_400],
    "age from which a node's report is too old to count",
  ),
  CLOCK_OFFSET_SECONDS: row(
    "CLOCK_OFFSET",
    "seconds",
    [0.5, 0.001, 3600],
    "distance of a node's clock from the servers', and from its time source, above which it is degraded",
  ),
  CREDENTIAL_WARNING_DAYS: row(
    "CREDENTIAL_WARNING",
    "days",
    [14, 0, 36_500],
    "time before the expiry of a certificate or of the last key of a keyring from which a node is degraded",
  ),
  CREDENTIAL_CRITICAL_DAYS: row(
    "CREDENTIAL_CRITICAL",
    "days",
    [0, 0, 36_500],
    "days before the expiry from which a node is unhealthy; 0 means after the expiry",
  ),
} as const;

export type ThresholdName = keyof typeof thresholds;
export type ThresholdValues = { readonly [Name in ThresholdName]: number };

/** The defaults of the table, by name. */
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
