// core: pure

import { isUncleanAbsence } from "@ringrift/node-state/internal";
import type { Alert, Fault, OpenFault } from "@ringrift/protocol";
import { alertDelaySeconds } from "@ringrift/protocol/internal";
import { isOfWholeNode, type Visibility } from "./visibility.ts";

/** A fault that returns after this time is another fault, not one that comes and goes. */
export const reopenSeconds = 600;

const longestFlapSeconds = 60;

/**
 * The alert of a fault that has none.
 *
 * @param named `returns` is how often the fault came back after an alert that is resolved.
 */
export function openAlert(
  named: Pick<Alert, "id" | "node" | "returns">,
  fault: OpenFault,
  wallMs: number,
): Alert {
  return present(
    {
      ...textOf(fault),
      ...named,
      state: "pending",
      since: Math.max(0, Math.round(wallMs / 1000 - fault.ageSeconds)),
      ageSeconds: fault.ageSeconds,
      presentSeconds: 0,
      goneSeconds: null,
      explainedBy: null,
      told: false,
      notification: null,
    },
    fault,
    0,
  );
}

/**
 * The alert after a time.
 *
 * @param fault As it is now; undefined when it is not listed.
 * @returns null for an alert that is over and forgotten
 */
export function ageAlert(
  alert: Alert,
  fault: OpenFault | undefined,
  { wouldList, removed }: Visibility,
  elapsedSeconds: number,
): Alert | null {
  const aged = { ...alert, ageSeconds: alert.ageSeconds + elapsedSeconds };
  if (fault !== undefined) return present(aged, fault, elapsedSeconds);
  // An alert that does not fire, and whose fault was seen to end, is dropped in time, whether its
  // node answers or not.
  const isFading = alert.state !== "firing" && alert.goneSeconds !== null;
  if (!isFading && !wouldList(alert.kind)) return aged;
  return absent(aged, removed !== null || alert.isHidden === true, elapsedSeconds);
}

function present(before: Alert, fault: OpenFault, elapsedSeconds: number): Alert {
  const hasReturned = before.goneSeconds !== null;
  // What came long ago and did not last has nothing to do with it.
  const startsAnew = hasReturned && before.state === "pending" && before.ageSeconds > reopenSeconds;
  const alert = startsAnew ? since(before, fault.ageSeconds) : before;
  const { id, node, state, ageSeconds, explainedBy, told, notification } = alert;
  const returns = alert.returns + (hasReturned && !startsAnew ? 1 : 0);
  const presentSeconds = Math.max(
    hasReturned ? 0 : alert.presentSeconds + elapsedSeconds,
    certainSeconds(fault),
  );
  const parts = Math.max(fault.parts ?? 1, alert.parts ?? 1);
  return {
    ...mostSpecific(before, fault),
    ...(alert.boot !== undefined && !hasReturned && { boot: alert.boot }),
    ...(alert.sources !== undefined && { sources: alert.sources }),
    ...(alert.isHidden !== undefined && { isHidden: false }),
    // Its name for receivers, whichever GPUs have the fault now.
    subject: alert.subject,
    ...(parts === 1 ? {} : { parts }),
    id,
    node,
    state: state !== "pending" || lasts(fault, presentSeconds, returns) ? "firing" : "pending",
    since: alert.since,
    ageSeconds,
    presentSeconds,
    goneSeconds: null,
    returns,
    explainedBy,
    told,
    notification,
  };
}

/** Checks stop reporting a fault one by one, and the last one may know the least, such as no Xid. */
function mostSpecific(alert: Alert, fault: OpenFault): Fault {
  const isClearing = (fault.signs ?? 1) < (alert.signs ?? 1) || fault.backSeconds !== undefined;
  const isSame =
    fault.severity === alert.severity && (fault.parts === alert.parts || fault.backSeconds !== undefined);
  if (!isClearing || !isSame || alert.goneSeconds !== null) return textOf(fault);
  const { summary, action, drainAdvice, remedy, xid, evidence, signs, needsInspection } = alert;
  return { ...textOf(fault), summary, action, drainAdvice, remedy, xid, evidence, signs, needsInspection };
}

/** The alert as if its fault had begun so many seconds ago. */
function since(alert: Alert, ageSeconds: number): Alert {
  return { ...alert, since: alert.since + Math.round(alert.ageSeconds - ageSeconds), ageSeconds, returns: 0 };
}

/**
 * Whether the fault lasted long enough: without a break, or for the third time within ten minutes.
 */
function lasts(fault: OpenFault, presentSeconds: number, returns: number): boolean {
  const delaySeconds = delayOf(fault);
  // A longer delay belongs to a load, which rises and falls. A user's own rule has its own delay.
  const isFlapping = returns >= 2 && delaySeconds <= longestFlapSeconds && !fault.kind.startsWith("custom:");
  return isFlapping || presentSeconds >= delaySeconds;
}

/** How long a fault must last to be an alert. */
export function delayOf(fault: Fault): number {
  return fault.alertAfterSeconds ?? alertDelaySeconds(fault) ?? 0;
}

/**
 * How long the fault has certainly been there. A node stops answering before it is decided that it
 * is down. Its alert waits from that decision on, until the nodes that stopped with it are known.
 */
function certainSeconds({ kind, ageSeconds }: OpenFault): number {
  // It has the age of the original fault.
  if (kind === "inspection_required") return 0;
  return isOfWholeNode(kind) || isUncleanAbsence(kind) || kind === "nodes_down_together" ? 0 : ageSeconds;
}

function absent(alert: Alert, isRemoved: boolean, elapsedSeconds: number): Alert | null {
  const goneSeconds = alert.goneSeconds === null ? 0 : alert.goneSeconds + elapsedSeconds;
  // A fault that has come and gone before is not over at its next pause.
  const quietSeconds = alert.returns === 0 || isRemoved ? 0 : reopenSeconds;
  switch (alert.state) {
    case "pending":
      // It would have fired, had the node not rebooted.
      if (alert.isHidden) return { ...alert, goneSeconds, state: "resolved" };
      return isRemoved || goneSeconds >= reopenSeconds ? null : { ...alert, goneSeconds };
    case "firing":
      return { ...alert, goneSeconds, state: goneSeconds >= quietSeconds ? "resolved" : "firing" };
    case "resolved":
      return goneSeconds >= reopenSeconds ? null : { ...alert, goneSeconds };
  }
}

function textOf({ ageSeconds, backSeconds, ...fault }: OpenFault): Fault {
  return fault;
}
