// core: pure
import type { Alert, OpenFault } from "@ringrift/protocol";
import { durationText, isGroupAlert, type Resolution } from "@ringrift/protocol/internal";
import type { AlertFacts } from "./alert-facts.ts";
import { removed } from "./resolution.ts";

/** After this long without its fault, an operator believes that an alert is fixed. Shorter pauses are flapping. */
const relapseSeconds = 300;

/**
 * Resolves a recovering alert whose acknowledgement would hide the return of a critical fault. The next step opens
 * a new alert, which pages even if the old incident was acknowledged in the pager.
 */
export function relapseOf(alert: Alert, fault: OpenFault | undefined, facts: AlertFacts): Resolution | null {
  const { id, state, goneSeconds, explainedBy } = alert;
  if (fault?.severity !== "critical" || state !== "firing" || explainedBy !== null || isGroupAlert(alert))
    return null;
  if (goneSeconds === null || goneSeconds < relapseSeconds || !facts.isAcknowledged?.(id)) return null;
  return removed(
    `The fault returned after ${durationText(goneSeconds)}, so a new, unacknowledged alert replaces this one.`,
  );
}
