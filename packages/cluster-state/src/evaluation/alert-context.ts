// core: pure

import type { ServiceStates } from "@ringrift/alerts/internal";
import type { Alert, RecoveryMemory } from "@ringrift/protocol";
import { type AlertAutomation, isShareable } from "@ringrift/protocol/internal";
import type { RecoveryMode } from "@ringrift/rules/internal";

export interface ContextFacts {
  /** False while agents may still be connecting, during which nothing is decided. */
  readonly isSettled: boolean;
  readonly service: ServiceStates;
  readonly restarts: RecoveryMemory["restarts"];
  policyOf(kind: string, node: string): RecoveryMode;
  recurrenceOf(alert: Alert): Alert["recurrence"];
}

const cleared: AlertAutomation = { isHandling: true, text: "The fault has cleared, so no action is needed." };
const uncovered: AlertAutomation = { isHandling: false, text: "No automatic repair follows for this fault." };

/** Adds to each open alert what automation has decided about it, and whether its fault has recurred. */
export function withContext(
  alerts: readonly Alert[],
  before: readonly Alert[],
  facts: ContextFacts,
): readonly Alert[] {
  const known = new Map(before.map((alert) => [alert.id, alert]));
  const failing = new Set<string | null>(
    alerts.flatMap(({ id, kind, state }) => (kind === "repair_failed" && state === "pending" ? id : [])),
  );
  return alerts.map((alert) => {
    const last = known.get(alert.id);
    if (alert.state === "resolved") return alert.automation ? { ...alert, automation: undefined } : alert;
    const firedAtAge = last?.firedAtAge ?? (alert.state === "firing" ? alert.ageSeconds : undefined);
    // The alert of a failed repair is about to report it.
    const automation = failing.has(alert.explainedBy) ? last?.automation : automationOf(alert, last, facts);
    const recurrence = last?.recurrence ?? facts.recurrenceOf(alert);
    if (!alert.automation && automation === undefined && recurrence === undefined) return alert;
    return { ...alert, automation, firedAtAge: automation && firedAtAge, recurrence };
  });
}

/** @param last Undefined for a new alert, which no decision has seen yet. */
function automationOf(
  alert: Alert,
  last: Alert | undefined,
  facts: ContextFacts,
): AlertAutomation | undefined {
  const { id, node, kind, goneSeconds, explainedBy } = alert;
  if (goneSeconds !== null) return last?.automation?.isHandling ? cleared : undefined;
  if (node === null) return facts.isSettled && facts.restarts ? facts.restarts[id] : last?.automation;
  return isShareable(kind) && explainedBy !== null ? undefined : nodeAutomationOf(node, alert, last, facts);
}

function nodeAutomationOf(
  node: string,
  { id, kind }: Alert,
  last: Alert | undefined,
  facts: ContextFacts,
): AlertAutomation | undefined {
  const step = last && facts.service.stepOf(node);
  if (step?.resolves.includes(id))
    return { isHandling: true, ...(!facts.service.isOut(node) && { isPlanned: true }), text: step.reason };
  const policy = facts.policyOf(kind, node);
  if (policy === "advise" && !last?.automation) return undefined;
  if (step !== undefined)
    return step.resolves.length > 0 ? uncovered : { isHandling: false, text: step.reason };
  if (policy === "advise" && facts.isSettled) return undefined;
  // The last reason was about a drain that has since been removed.
  if (last?.automation?.isHandling === false && last.observed?.wasContained) return uncovered;
  const text = "The leader has not decided yet what to do with the node.";
  return last?.automation ?? { isHandling: policy === "repair" && !facts.service.isOut(node), text };
}
