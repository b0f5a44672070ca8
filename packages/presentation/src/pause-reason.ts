// core: pure

import type { ThresholdValues } from "@ringrift/protocol";
import { durationText } from "@ringrift/protocol/internal";

/**
 * Formats a reason such as `nodes_offline:83%`: "83% of nodes are unhealthy or offline (threshold 50%)".
 *
 * @param thresholds Those of the process that paused training. If null, the text omits the threshold.
 */
export function pauseReasonText(reason: string, thresholds: ThresholdValues | null): string {
  const [name = "", ...rest] = reason.split(":");
  const value = rest.join(":");
  switch (name) {
    case "nodes_offline": {
      const limit =
        thresholds === null ? "" : ` (threshold ${Math.round(thresholds.PAUSE_OFFLINE_RATIO * 100)}%)`;
      return `${value} of nodes are unhealthy or offline${limit}`;
    }
    case "health_score_critical":
      return `the health score is ${value}${thresholds === null ? "" : ` (threshold ${thresholds.PAUSE_SCORE})`}`;
    case "critical_circuit_open":
      return `${value} failed ${thresholds?.CIRCUIT_OPEN_FAILURES ?? "several"} times in a row`;
    case "error_burst_detected":
      return thresholds === null
        ? "many nodes reported critical faults within a short time"
        : `${thresholds.ERROR_BURST} or more nodes reported critical faults within ${durationText(thresholds.ERROR_WINDOW_SECONDS)}`;
    default:
      return reason;
  }
}
