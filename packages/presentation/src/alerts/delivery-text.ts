import type { AlertRow } from "@ringrift/protocol";
import type { AlertMessage } from "@ringrift/protocol/internal";
import { durationText } from "@ringrift/protocol/internal";

/** Who got a message about an alert, and when: "Told slack 12 min ago, pagerduty not yet." Empty where nobody need be told. */
export function deliveryText({ told = [] }: Pick<AlertRow, "told">, now: number): string {
  if (told.length === 0) return "";
  const each = ({ receiver, state, at }: AlertMessage): string =>
    state === "sending" ? `${receiver} (pending)` : `${receiver} ${durationText(Math.max(0, now - at))} ago`;
  return `Notified: ${told.map(each).join(", ")}.`;
}
