// core: pure

import { type EarlierFault, isUncleanAbsence } from "@ringrift/node-state/internal";
import type { Alert, OpenFault } from "@ringrift/protocol";
import {
  blocksUndrain,
  bootTag,
  isSameFault,
  needsInspection,
  type RebootCause,
} from "@ringrift/protocol/internal";
import type { AlertNode } from "./visibility.ts";

/** What alerts need to know about reboots. Boots are identified by their `bootTag`. */
export interface RebootFacts {
  /** The last known boot, even if the node has not reported to this server. */
  readonly currentBoot: (node: string) => string | undefined;
  /** The previous boot, if it ended unexpectedly. */
  readonly crashedBoot: (node: string) => string | undefined;
  readonly crashCause?: (node: string) => RebootCause | undefined;
  readonly earlierFaults: (node: string) => readonly EarlierFault[];
  /** The node has just reconnected, and has not reported its boot ID yet. */
  readonly awaitsBootId: (node: string) => boolean;
  /** Whether an automatic repair ended this boot. */
  readonly wasOrdered: (node: AlertNode, boot: string) => boolean;
  /** Whether the node has, or may have, an automatic drain. */
  readonly mayBeDrained: (node: string) => boolean;
  /** Whether a policy has yet to drain the alert's node for it. */
  readonly awaitsDrain?: (alert: Alert) => boolean;
}

export function hasRebooted({ boot }: Alert, { bootId }: AlertNode): boolean {
  return boot !== undefined && bootId !== undefined && boot !== bootTag(bootId);
}

/** Whether an alert is about as old as the shortest expiry time of its kind in the kernel log. */
function mayHaveExpired({ kind, ageSeconds }: Alert): boolean {
  return ageSeconds >= (kind === "filesystem_read_only" ? 23 * 3600 : 55 * 60);
}

/**
 * Marks an alert whose fault needs an inspection, and has disappeared in a reboot or may have expired.
 *
 * @param checksExpiry True for a reporting node with an automatic drain, which can wait for its jobs for days.
 */
export function markHidden(
  alert: Alert,
  node: AlertNode,
  faults: readonly OpenFault[],
  checksExpiry: () => boolean,
): Alert {
  if (alert.goneSeconds !== null || !needsInspection(alert)) return alert;
  if (!hasRebooted(alert, node) && !(mayHaveExpired(alert) && checksExpiry())) return alert;
  if (node.link === "down" || node.link === "left") return alert;
  if (node.pendingChecks.length > 0 && !faults.some((fault) => isSameFault(alert, fault))) return alert;
  // A milder fault can have the same identity, such as the firmware's record of the previous boot's error.
  const isVisible = faults.some(
    (fault) =>
      isSameFault(alert, fault) && needsInspection(fault) && (blocksUndrain(fault) || !blocksUndrain(alert)),
  );
  return { ...alert, isHidden: !isVisible };
}

/** True for an alert that stays open, and drains its node or keeps it drained, until an operator undrains the node. */
export function isHeld(alert: Alert, node: AlertNode, reboots: RebootFacts | undefined): boolean {
  if (alert.isHidden !== true || alert.goneSeconds !== null || node.state === "retired") return false;
  return blocksUndrain(alert) && (reboots?.mayBeDrained(node.id) || reboots?.awaitsDrain?.(alert)) === true;
}

/** True while it is too early to tell a reboot from a network outage. */
export function awaitsBootId(alert: Alert, node: AlertNode, reboots: RebootFacts | undefined): boolean {
  const { kind, told, boot, explainedBy } = alert;
  return (
    isUncleanAbsence(kind) &&
    told &&
    explainedBy === null &&
    boot !== undefined &&
    reboots?.awaitsBootId(node.id) === true
  );
}

/** Whether an alert accounts for a fault from before a reboot. */
export function covers(alert: Alert, fault: EarlierFault): boolean {
  if (!isSameFault(alert, fault)) return false;
  if (alert.goneSeconds === null)
    return needsInspection(alert) && (blocksUndrain(alert) || !blocksUndrain(fault));
  return alert.boot === fault.boot || alert.isHidden === false;
}

/** After a reboot, an agent repeats its saved faults until their checks have passed. */
export function isConfirmed(
  fault: OpenFault,
  { pendingChecks, checks = [] }: AlertNode,
  sources: Alert["sources"],
): boolean {
  const isUnknown = checks.some(
    ({ check, state }) => state === "unknown" && (sources?.includes(check) ?? true),
  );
  return fault.backSeconds === undefined && pendingChecks.length === 0 && !isUnknown;
}
