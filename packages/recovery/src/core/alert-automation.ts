// core: pure
import type { AlertAutomation } from "@ringrift/protocol/internal";

/** `unchanged`: the facts are briefly incomplete, so the last result still holds. Undefined: no policy applies. */
export type AutomationVerdict = AlertAutomation | "unchanged" | undefined;

/** Automation that has not decided after this time has declined. Receivers are notified within 90 s. */
export const overdueSeconds = 70;

export function handling(text: string): AlertAutomation {
  return { isHandling: true, text };
}

export function notHandling(text: string): AlertAutomation {
  return { isHandling: false, text };
}

export function planned(text: string): AlertAutomation {
  return { isHandling: true, isPlanned: true, text };
}
