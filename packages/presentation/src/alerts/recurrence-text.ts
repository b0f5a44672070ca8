// core: pure
import type { Alert } from "@ringrift/protocol";
import { durationText, recurrenceDays } from "@ringrift/protocol/internal";

/** A relapse resolves its alert and opens the next one at once, however long the fault was absent. */
const replacedSeconds = 5;

/** Empty unless the fault has recurred. */
export function recurrenceText({ recurrence }: Pick<Alert, "recurrence">): string {
  if (recurrence === undefined) return "";
  const { earlier, lastSeconds } = recurrence;
  const when =
    lastSeconds > replacedSeconds ? ` ${durationText(lastSeconds)} after its last alert resolved` : "";
  return `The fault has recurred${when}: ${earlier + 1} alerts in ${recurrenceDays} days.`;
}
