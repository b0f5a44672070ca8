import type { AlertRow } from "@ringrift/protocol";
import { type AlertMessage, durationText } from "@ringrift/protocol/internal";

/** "Notified: slack 12 min ago, pagerduty (pending)." Empty without deliveries. */
export function deliveryText({ told = [] }: Pick<AlertRow, "told">, now: number): string {
  if (told.length === 0) return "";
  const each = ({ receiver, state, at }: AlertMessage): string =>
    state === "sending" ? `${receiver} (pending)` : `${receiver} ${durationText(Math.max(0, now - at))} ago`;
  return `Notified: ${told.map(each).join(", ")}.`;
}
