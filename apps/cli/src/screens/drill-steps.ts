// core: pure

import { isOwnerReceiver } from "@ringrift/presentation/internal";
import type { AlertRow, ReceiverRow } from "@ringrift/protocol";
import { type AlertMessage, shellWord } from "@ringrift/protocol/internal";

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
    steps.push("The leader received the fault. The alert is pending, as it would be for a real fault.");
  if (!hasFired && state !== "pending") {
    steps.push(`Alert ${id} is firing (${severity}).`);
    if (silenced !== null) steps.push(`Notifications are muted by silence ${silenced.id}.`);
  }
  steps.push(...messageSteps(before?.told ?? [], now.told ?? []));
  if (state === "resolved" && before?.state !== "resolved")
    steps.push("The drill finished and the alert is resolved.");
  return steps;
}

/** The alert with all that was seen of its messages: at its end, the servers may list only the next one. */
export function withEarlierMessages(before: AlertRow | null, now: AlertRow): AlertRow {
  const { told = [] } = now;
  const lost = (before?.told ?? []).filter(
    ({ receiver, state }) =>
      state === "told" && !told.some((other) => other.receiver === receiver && other.state !== "sending"),
  );
  return lost.length === 0 ? now : { ...now, told: [...lost, ...told] };
}

/** One sentence for each message that has come since. */
function messageSteps(before: readonly AlertMessage[], now: readonly AlertMessage[]): readonly string[] {
  const known = new Set(before.map(({ receiver, state }) => `${receiver} ${state}`));
  return now
    .filter(({ receiver, state }) => state === "told" && !known.has(`${receiver} ${state}`))
    .map(({ receiver }) => `Notification delivered to ${receiver}.`);
}

/** Who has the message of a drill that is over. */
export interface DrillOutcome {
  readonly hasArrived: boolean;
  /** Who gets the end, or why no message arrived. */
  readonly text: string;
  /** What to do where none arrived. */
  readonly nextStep: string;
}

/** Whether a message about a real fault would have arrived. */
export function drillOutcome(alert: AlertRow, receivers: readonly ReceiverRow[]): DrillOutcome {
  const { told = [], silenced, acknowledged } = alert;
  const used = receivers.filter(
    ({ type, state }) => type !== "heartbeat" && !isOwnerReceiver({ type }) && state !== "off",
  );
  const hasIt = ({ name, type, state }: ReceiverRow): boolean =>
    // It gets the list of all alerts, and no message of its own.
    type === "alertmanager"
      ? state !== "fails" && silenced === null
      : told.some(({ receiver, state }) => receiver === name && state !== "sending");
  const without = used.filter((receiver) => !hasIt(receiver));
  const failures = without.map(({ name, answer, state }) =>
    state === "fails"
      ? `Delivery to ${name} failed: ${answer.replace(/\.$/, "")}.`
      : `Delivery to ${name} is unconfirmed.`,
  );
  const nextStep = `Fix the receiver, then test it: ringrift notify test ${shellWord(without[0]?.name ?? "")}`;
  if (without.length < used.length) {
    const text = [...failures, "A resolved notification follows in 2 minutes."].join(" ");
    return { hasArrived: true, text, nextStep };
  }
  const none = (why: string, step: string): DrillOutcome => ({
    hasArrived: false,
    text: `No notification was delivered. ${why}`,
    nextStep: step,
  });
  if (used.length === 0)
    return none("No receivers are configured.", "Add one: ringrift notify add slack URL");
  if (silenced !== null)
    return none(
      `Silence ${silenced.id} matches the drill.`,
      `To expire the silence: ringrift unsilence ${shellWord(silenced.id)}`,
    );
  if (acknowledged !== null && told.length === 0)
    return none("The alert was acknowledged before a notification was sent.", "Run the drill again.");
  return none(failures.join(" "), nextStep);
}
