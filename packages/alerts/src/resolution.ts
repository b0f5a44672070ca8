// core: pure

import { isUncleanAbsence } from "@ringrift/node-state/internal";
import { type Alert, type FaultKind, faultCatalog, type OpenFault } from "@ringrift/protocol";
import {
  isJobEnd,
  isSameFault,
  needsInspection,
  plainRecovery,
  type Resolution,
  rebootCauseText,
} from "@ringrift/protocol/internal";
import type { AlertFacts } from "./alert-facts.ts";
import { hasRebooted, isConfirmed } from "./reboots.ts";
import { repairResolution } from "./repair-outcome.ts";
import { type AlertNode, isAbsence } from "./visibility.ts";

/** Not a valid check name. */
const ruleSource = ":rule";
const maxSources = 8;
const expired = removed(
  "The error has expired because it was not logged again. Nothing confirms that its cause was fixed.",
);

export interface ResolutionFacts {
  readonly facts: AlertFacts;
  /** All alerts before this step. */
  readonly before: readonly Alert[];
  /** Undefined for a cluster alert. */
  readonly node: AlertNode | undefined;
  /** The current faults of the node or cluster, including those of severity `info`. */
  readonly faults: readonly OpenFault[];
  /** The faults that had no alert before this step. */
  readonly newFaults: readonly OpenFault[];
}

/** Records in which boot, and by which checks, a fault is reported. Its resolution depends on both. */
export function withOrigin(
  alert: Alert,
  fault: OpenFault | undefined,
  node: AlertNode,
  { rules, reboots }: AlertFacts,
): Alert {
  const isAbsent = isAbsence(alert.kind);
  if (fault === undefined) {
    // A later reboot is not what cleared it.
    const clearedInSameBoot =
      alert.goneSeconds !== null && alert.boot !== undefined && !hasRebooted(alert, node);
    return clearedInSameBoot && !isAbsent ? { ...alert, boot: undefined } : alert;
  }
  const current = reboots?.currentBoot(node.id);
  const boot =
    isAbsent || isConfirmed(fault, node, alert.sources) ? (current ?? alert.boot) : (alert.boot ?? current);
  const sources = rules?.defines?.(alert.kind) ? [ruleSource] : isAbsent ? [] : failingChecks(node);
  const isCurrent =
    sources.length > 0 && (alert.sources === undefined || isConfirmed(fault, node, alert.sources));
  return { ...alert, ...(boot !== undefined && { boot }), ...(isCurrent && { sources }) };
}

function failingChecks({ checks = [] }: AlertNode): string[] {
  const failing = checks.filter(({ state }) => state === "degraded" || state === "unhealthy");
  return failing.slice(0, maxSources).map(({ check }) => check);
}

export function removed(resolutionReason: string): Resolution {
  return { resolution: "removed", resolutionReason };
}

/** Why the alert of a node that still exists, or of the cluster, has resolved. */
export function resolutionOf(alert: Alert, context: ResolutionFacts): Resolution {
  const { node, facts } = context;
  const doubt =
    (node === undefined ? remainingOutage(alert, context) : nodeDoubt(alert, node, facts)) ??
    replacement(alert, context);
  if (doubt !== null) return removed(doubt);
  if (node === undefined) return jobResolutionOf(alert, facts) ?? plainRecovery;
  const ofRepair = repairResolution(alert, node, facts);
  if (ofRepair !== null) return ofRepair;
  if (!hasRebooted(alert, node)) return alert.isExpiring ? expired : plainRecovery;
  const hasCrashed = facts.reboots?.crashedBoot(node.id) === alert.boot;
  const reboot = hasCrashed ? "an unexpected reboot" : "a reboot";
  const wasDown = isUncleanAbsence(alert.kind);
  const cause = hasCrashed && wasDown ? facts.reboots?.crashCause?.(node.id) : undefined;
  const explanation = cause === undefined ? "" : ` ${rebootCauseText(cause)}`;
  const outcome = wasDown ? "The node came back" : "The fault cleared";
  return { resolution: "recovered", resolutionReason: `${outcome} after ${reboot}.${explanation}` };
}

/** Undefined unless it is a job's alert. Null while the job's state is unknown. */
export function jobResolutionOf(alert: Alert, facts: AlertFacts): Resolution | null | undefined {
  if (alert.node !== null || !alert.subject.startsWith("job:")) return undefined;
  return facts.isSettled ? facts.jobResolution?.(alert) : null;
}

/** A job can end, or its verdict can change, before the closing notification is sent. */
export function withLateJobEnd(alert: Alert, facts: AlertFacts): Alert {
  const late = alert.state === "resolved" ? jobResolutionOf(alert, facts) : null;
  const isLessInformed = late?.resolution === "ended" && alert.resolution === "restarted";
  return isJobEnd(late?.resolution) && !isLessInformed ? { ...alert, ...late } : alert;
}

/** Why the fault may remain, although the node no longer lists it. */
function nodeDoubt(alert: Alert, node: AlertNode, facts: AlertFacts): string | null {
  if (alert.isHidden)
    return `${hasRebooted(alert, node) ? "A reboot only cleared the evidence" : "The error may only have expired"}. Unless the cause was fixed, the advice still applies: ${alert.action}`;
  if (alert.kind === "inspection_required")
    return node.faults.some(needsInspection)
      ? "The original fault is reported again."
      : "The hold has ended, and the node is no longer kept drained for it.";
  if (alert.kind === "node_failing_jobs")
    return "The node was undrained, a job has succeeded on it, or none has failed for a day.";
  if (alert.kind === "repair_failed")
    return facts.isRepairCompleted?.(node.id)
      ? null
      : node.faults.some(({ kind }) => kind === "inspection_required")
        ? "The node needs an inspection, which another alert reports."
        : "The repair has ended without a passed validation.";
  if (!isResponding(node))
    return `The node is still not reporting: ${node.faults[0]?.summary ?? "its agent is disconnected"}.`;
  return missingSource(alert, node, facts);
}

function missingSource(
  { kind, sources = [], ageSeconds }: Alert,
  node: AlertNode,
  { rules }: AlertFacts,
): string | null {
  if (isAbsence(kind)) return null;
  if (sources.includes(ruleSource) && !rules?.defines?.(kind)) return "The alert rule was removed.";
  const checks = sources.filter((source) => source !== ruleSource);
  const stateOf = (name: string): string | undefined =>
    node.checks?.find(({ check }) => check === name)?.state;
  for (const name of checks) {
    // Without visible GPUs, the Xid check is not applicable, although it still reads the kernel log.
    const state = stateOf(name === "xid" && stateOf(name) === "not_applicable" ? "kernel-log" : name);
    if (state === undefined || state === "not_applicable")
      return `Check ${name} was removed or no longer applies.`;
    if (state === "unknown") return `Check ${name} has no result, so the fault may remain.`;
  }
  const unknown = node.faults.find(
    (fault) => fault.kind === "check_gave_no_result" && fault.ageSeconds < ageSeconds,
  );
  return checks.length > 0 || unknown === undefined ? null : `The fault may remain: ${unknown.summary}.`;
}

function replacement(alert: Alert, { faults, newFaults }: ResolutionFacts): string | null {
  if (faults.some((fault) => isSameFault(alert, fault)))
    return "The fault is still reported, but with severity info or as the consequence of another fault.";
  const isComponent = alert.subject !== "node" && alert.subject !== "cluster";
  const successor = newFaults.find(({ subject }) => isComponent && subject === alert.subject);
  return successor === undefined ? null : `Replaced by another alert: ${successor.summary}.`;
}

/** An alert of several nodes recovers only if all of them have. */
function remainingOutage({ id, kind }: Alert, { before, facts }: ResolutionFacts): string | null {
  if (faultCatalog[kind as FaultKind]?.explains !== "nodes") return null;
  const active = facts.nodes.filter(({ state }) => state !== "retired");
  const members = before.filter(({ explainedBy }) => explainedBy === id).map(({ node }) => node);
  const missing = new Set(members.length > 0 ? members : active.map((node) => node.id));
  for (const node of active) if (isResponding(node)) missing.delete(node.id);
  if (missing.size === 0) return null;
  return `${missing.size === 1 ? "1 node is" : `${missing.size} nodes are`} still offline, or no longer part of the cluster.`;
}

function isResponding({ link }: AlertNode): boolean {
  return link === "alive" || link === "suspect";
}
