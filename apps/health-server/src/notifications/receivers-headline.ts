// core: pure
import type { ReceiverList, ReceiverRow } from "@ringrift/protocol";

const and = new Intl.ListFormat("en-GB");

/** "slack gets", "slack and night get". */
function said(rows: readonly ReceiverRow[], one: string, many: string): string {
  const names = rows.length > 3 ? `${rows.length} receivers` : and.format(rows.map(titleOf));
  return `${names} ${rows.length === 1 ? one : many}`;
}

function titleOf({ title, name }: ReceiverRow): string {
  return title ?? name;
}

/** Whether people hear of a fault. A heartbeat is told of none, and one that nobody has tried is not known to work. */
export function receiversHeadline(all: readonly ReceiverRow[]): NonNullable<ReceiverList["headline"]> {
  const failing = all.filter(({ state }) => state === "fails");
  const told = all.filter(({ type, state }) => type !== "heartbeat" && state !== "off");
  const working = told.filter(({ state }) => state === "works");
  const untried = told.filter(({ state }) => state === "unknown");
  const works = working.length === 0 ? "" : `${said(working, "is", "are")} receiving notifications`;
  const text =
    untried.length === 0
      ? ""
      : `${said(untried, "has", "have")} had no recent notifications. Send a test to verify delivery.`;
  if (told.length === 0)
    return {
      tone: "warning",
      title: "No notification receivers configured",
      text: "Add a receiver to be notified of faults. Open alerts are sent to it immediately.",
    };
  if (failing.length > 0)
    return {
      tone: working.length + untried.length === 0 ? "critical" : "warning",
      title: `${said(failing, "is", "are")} not receiving notifications`,
      text: works === "" ? text : `${works}. ${text}`,
    };
  return works === ""
    ? {
        tone: "unknown",
        title: `${said(untried, "is", "are")} configured`,
        text: "Send a test to verify delivery.",
      }
    : { tone: "ok", title: works, text };
}
