// core: pure

import { isOwnerReceiver } from "@ringrift/presentation/internal";
import type { ReceiverRow } from "@ringrift/protocol";
import type { ReceiverList } from "@ringrift/protocol/internal";

const and = new Intl.ListFormat("en-GB");

/** For example, "slack is" or "slack and night are". */
function subjectAndVerb(rows: readonly ReceiverRow[], singular: string, plural: string): string {
  const titles = rows.map(({ title, name }) => title ?? name);
  const names = rows.length > 3 ? `${rows.length} receivers` : and.format(titles);
  return `${names} ${rows.length === 1 ? singular : plural}`;
}

/**
 * Summarizes whether faults are notified. Heartbeat and owner receivers get no alerts, and an untested receiver is not known to
 * work.
 */
export function receiversHeadline(all: readonly ReceiverRow[]): NonNullable<ReceiverList["headline"]> {
  const failing = all.filter(({ state }) => state === "fails");
  const enabled = all.filter(
    ({ type, state }) => type !== "heartbeat" && !isOwnerReceiver({ type }) && state !== "off",
  );
  const working = enabled.filter(({ state }) => state === "works");
  const untested = enabled.filter(({ state }) => state === "unknown");
  const works = working.length === 0 ? "" : `${subjectAndVerb(working, "is", "are")} receiving notifications`;
  const text =
    untested.length === 0
      ? ""
      : `${subjectAndVerb(untested, "has", "have")} had no recent notifications. Send a test to verify delivery.`;
  if (enabled.length === 0)
    return {
      tone: "warning",
      title: all.some(isOwnerReceiver)
        ? "No receivers configured for operators"
        : "No notification receivers configured",
      text: "Add a receiver to be notified of faults. Open alerts are sent to it immediately.",
    };
  if (failing.length > 0)
    return {
      tone: working.length + untested.length === 0 ? "critical" : "warning",
      title: `${subjectAndVerb(failing, "is", "are")} not receiving notifications`,
      text: works === "" ? text : `${works}. ${text}`,
    };
  return works === ""
    ? {
        tone: "unknown",
        title: `${subjectAndVerb(untested, "is", "are")} configured`,
        text: "Send a test to verify delivery.",
      }
    : { tone: "ok", title: works, text };
}
