// core: pure
import { type Alert, recurrenceDays } from "../messages/alert.ts";
import { durationText } from "./duration.ts";

/** Empty unless the fault has recurred. */
export function recurrenceText({ recurrence }: Pick<Alert, "recurrence">): string {
  if (recurrence === undefined) return "";
  const { earlier, lastSeconds } = recurrence;
  return `The fault has recurred ${durationText(lastSeconds)} after its last alert resolved: ${earlier + 1} alerts in ${recurrenceDays} days.`;
}
