// core: pure
import type { AlertMessage, AlertRow } from "@ringrift/protocol";

/**
 * What happened to the alert of a drill since it was looked at before, in sentences.
 *
 * @param before Null where the servers did not know it.
 */
export function drillSteps(before: AlertRow | null, now: AlertRow): readonly string[] {
  const { id, state, severity, silenced } = now;
  const steps: string[] = [];
  const hasFired = before !== null && before.state !== "pending";
  if (before === null && state === "pending")
    steps.push("The leader has the fault. It waits to see whether it lasts, as with a real one.");
  if (!hasFired && state !== "pending") {
    steps.push(`The leader has the alert ${id} (${severity}).`);
    if (silenced !== null) steps.push(`The silence ${silenced.id} matches it, so no message is sent.`);
  }
  steps.push(...messageSteps(before?.told ?? [], now.told ?? []));
  if (state === "resolved" && before?.state !== "resolved")
    steps.push("The drill is over, and the alert is resolved.", endText(now));
  return steps;
}

/** Whether a message about a real fault would have arrived. */
function endText({ told = [], silenced }: AlertRow): string {
  if (told.some(({ state }) => state !== "sending"))
    return "Its receivers get the message that it is over in 2 minutes.";
  if (silenced !== null) return "No message was sent, because of the silence.";
  return "No message was sent. See the receivers, and whether messages arrive: ringrift notify";
}

/** One sentence for each message that has come since. */
function messageSteps(before: readonly AlertMessage[], now: readonly AlertMessage[]): readonly string[] {
  const known = new Set(before.map(({ receiver, state }) => `${receiver} ${state}`));
  return now
    .filter(({ receiver, state }) => state === "told" && !known.has(`${receiver} ${state}`))
    .map(({ receiver }) => `${receiver} took the message.`);
}
