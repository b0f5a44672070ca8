import type { Heard } from "@ringrift/e2e/quiet/real-faults";
import type { Figure } from "../figure.ts";

/** What people heard that they should not have, and what they heard late. @param note How long it went on */
export function countsOf(
  prefix: string,
  { falseAlerts, falseMessages, pauses, late, faults }: Heard,
  note: string,
): Figure[] {
  return [
    { name: `${prefix}_false_alerts`, unit: "alerts", value: falseAlerts.length, note },
    { name: `${prefix}_false_messages`, unit: "messages", value: falseMessages.length, note },
    { name: `${prefix}_false_pauses`, unit: "pauses", value: pauses.length, note },
    {
      name: `${prefix}_late_faults`,
      unit: "faults",
      value: late.length,
      note: `of ${faults.length} real faults`,
    },
  ];
}

/** Prints each thing that should not be, with its cause. */
export function explain({ falseAlerts, falseMessages, pauses, late }: Heard): void {
  for (const [what, texts] of Object.entries({
    "false alert": falseAlerts,
    "false message": falseMessages,
    pause: pauses,
    late,
  }))
    for (const [text, same] of Map.groupBy(texts, (each) => each))
      console.error(`    ${same.length} x ${what}: ${text}`);
}
