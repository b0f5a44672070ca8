// core: pure

import { isUncleanAbsence } from "@ringrift/node-state/internal";
import type { Alert, Fault, OpenFault } from "@ringrift/protocol";
import { alertDelaySeconds } from "@ringrift/protocol/internal";
import { isOfWholeNode, type Visibility } from "./visibility.ts";

/** A fault that returns after this time is a new occurrence rather than flapping. */
export const reopenSeconds = 600;

const maxFlapDelaySeconds = 60;

/** @param identity `returns` counts the fault's recurrences since an alert resolved. */
export function openAlert(
  identity: Pick<Alert, "id" | "node" | "returns">,
  fault: OpenFault,
  wallMs: number,
): Alert {
  return present(
    {
      ...withoutAges(fault),
      ...identity,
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
 * Advances an alert by the elapsed time. Returns null once it has expired.
 *
 * @param fault The current fault, or undefined if it is not listed.
 */
export function ageAlert(
  alert: Alert,
  fault: OpenFault | undefined,
  { wouldList, removed }: Visibility,
  elapsedSeconds: number,
): Alert | null {
  const aged = { ...alert, ageSeconds: alert.ageSeconds + elapsedSeconds };
  if (fault !== undefined) return present(aged, fault, elapsedSeconds);
  // A non-firing alert whose fault was seen to clear expires even if its node is unreachable.
  const hasCleared = alert.state !== "firing" && alert.goneSeconds !== null;
  if (!hasCleared && !wouldList(alert.kind)) return aged;
  return absent(aged, removed !== null || alert.isHidden === true, elapsedSeconds);
}

function present(before: Alert, fault: OpenFault, elapsedSeconds: number): Alert {
  const hasReturned = before.goneSeconds !== null;
  // An old, brief occurrence is unrelated to this one.
  const startsOver = hasReturned && before.state === "pending" && before.ageSeconds > reopenSeconds;
  const alert = startsOver ? restarted(before, fault.ageSeconds) : before;
  const { id, node, state, ageSeconds, explainedBy, told, notification } = alert;
  const returns = alert.returns + (hasReturned && !startsOver ? 1 : 0);
  const presentSeconds = Math.max(
    hasReturned ? 0 : alert.presentSeconds + elapsedSeconds,
    confirmedSeconds(fault),
  );
  const parts = Math.max(fault.parts ?? 1, alert.parts ?? 1);
  return {
    ...mostSpecific(before, fault),
    ...(alert.boot !== undefined && !hasReturned && { boot: alert.boot }),
    ...(alert.sources !== undefined && { sources: alert.sources }),
    ...(alert.isHidden !== undefined && { isHidden: false }),
    // Receivers identify the alert by its subject, whichever GPUs are affected now.
    subject: alert.subject,
    ...(parts === 1 ? {} : { parts }),
    id,
    node,
    state: state !== "pending" || shouldFire(fault, presentSeconds, returns) ? "firing" : "pending",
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
  if (!isClearing || !isSame || alert.goneSeconds !== null) return withoutAges(fault);
  const { summary, action, drainAdvice, remedy, xid, evidence, signs, needsInspection } = alert;
  return {
    ...withoutAges(fault),
    summary,
    action,
    drainAdvice,
    remedy,
    xid,
    evidence,
    signs,
    needsInspection,
  };
}

/** Restarts the alert as if its fault had begun `ageSeconds` ago. */
function restarted(alert: Alert, ageSeconds: number): Alert {
  return { ...alert, since: alert.since + Math.round(alert.ageSeconds - ageSeconds), ageSeconds, returns: 0 };
}

/** Whether the fault has outlasted its delay, or has occurred 3 times within 10 minutes. */
function shouldFire(fault: OpenFault, presentSeconds: number, returns: number): boolean {
  const delaySeconds = delayOf(fault);
  // Longer delays are for load-dependent faults, which fluctuate. A user rule always keeps its own delay.
  const isFlapping = returns >= 2 && delaySeconds <= maxFlapDelaySeconds && !fault.kind.startsWith("custom:");
  return isFlapping || presentSeconds >= delaySeconds;
}

/** How long a fault must last before its alert fires. */
export function delayOf(fault: Fault): number {
  return fault.alertAfterSeconds ?? alertDelaySeconds(fault) ?? 0;
}

/**
 * The time that counts toward the alert delay. For an outage, it starts when the node is declared down rather than
 * at the last heartbeat, which leaves time to find the nodes that failed with it.
 */
function confirmedSeconds({ kind, ageSeconds }: OpenFault): number {
  // It has the age of the original fault.
  if (kind === "inspection_required") return 0;
  return isOfWholeNode(kind) || isUncleanAbsence(kind) || kind === "nodes_down_together" ? 0 : ageSeconds;
}

function absent(alert: Alert, isRemoved: boolean, elapsedSeconds: number): Alert | null {
  const goneSeconds = alert.goneSeconds === null ? 0 : alert.goneSeconds + elapsedSeconds;
  // A flapping fault resolves only after a quiet period.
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

function withoutAges({ ageSeconds, backSeconds, ...fault }: OpenFault): Fault {
  return fault;
}
