// core: pure
import type { Alert } from "@ringrift/protocol";
import { type AlertAutomation, clip } from "@ringrift/protocol/internal";

export interface ContextFacts {
  /** False while agents may still be connecting, so that a missing node or job proves nothing. */
  readonly isSettled: boolean;
  automationOf(alert: Alert): AlertAutomation | "unchanged" | undefined;
  recurrenceOf(alert: Alert): Alert["recurrence"];
}

const cleared: AlertAutomation = { isHandling: true, text: "The fault has cleared, so no action is needed." };

/** Adds to each open alert what automation does about it, and whether its fault has recurred. */
export function withContext(
  alerts: readonly Alert[],
  before: readonly Alert[],
  facts: ContextFacts,
): readonly Alert[] {
  const known = new Map(
    before.filter((alert) => alert.automation ?? alert.recurrence).map((alert) => [alert.id, alert]),
  );
  return alerts.map((alert) => {
    const last = known.get(alert.id);
    if (alert.state === "resolved") return alert.automation ? { ...alert, automation: undefined } : alert;
    const firedAtAge = last?.firedAtAge ?? (alert.state === "firing" ? alert.ageSeconds : undefined);
    const automation = automationOf(
      firedAtAge === undefined ? alert : { ...alert, firedAtAge },
      last?.automation,
      facts,
    );
    const recurrence = last?.recurrence ?? facts.recurrenceOf(alert);
    if (last === undefined && automation === undefined && recurrence === undefined) return alert;
    return { ...alert, automation, firedAtAge: automation && firedAtAge, recurrence };
  });
}

function automationOf(
  alert: Alert,
  last: AlertAutomation | undefined,
  facts: ContextFacts,
): AlertAutomation | undefined {
  if (alert.goneSeconds !== null) return last?.isHandling ? cleared : undefined;
  const current = last !== undefined && !facts.isSettled ? "unchanged" : facts.automationOf(alert);
  return current === "unchanged" ? last : current && { ...current, text: clip(current.text, 1000) };
}
