// core: pure

import type { ThresholdValues } from "@ringrift/protocol";
import { durationText } from "@ringrift/protocol/internal";

/**
 * Why training is paused, for people: "83 % of the nodes take no work (limit 50 %)" of `nodes_offline:83%`.
 *
 * @param thresholds Limits of the program that decided; null where they are not known, and then no limit is named.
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
