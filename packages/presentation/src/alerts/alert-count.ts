// core: pure
import type { AlertRow } from "@ringrift/protocol";
import { counted } from "@ringrift/protocol/internal";

/** True for a firing alert whose fault is present, and that is not acknowledged, silenced or inhibited. */
export function needsAttention(alert: AlertRow): boolean {
  const { state, quietSince, acknowledged, silenced, explainedBy } = alert;
  const isPresent = state === "firing" && quietSince === undefined;
  return isPresent && acknowledged === null && silenced === null && explainedBy === null;
}

/** Whether operators can leave the alert to automation. */
export function isAutomated({ automation }: Pick<AlertRow, "automation">): boolean {
  return automation?.isHandling === true && !automation.isOverdue;
}

/** Omits pending alerts, and those that a firing alert in the list inhibits. */
export function withoutExplained(alerts: readonly AlertRow[]): readonly AlertRow[] {
  const ids = new Set(alerts.flatMap(({ id, state }) => (state === "firing" ? [id] : [])));
  return alerts.filter(
    ({ state, explainedBy }) => state !== "pending" && (explainedBy === null || !ids.has(explainedBy)),
  );
}

/** The number of alerts that need attention, and the status of the others. For the dashboard and `ringrift alerts`. */
export function alertCountText(alerts: readonly AlertRow[]): {
  title: string;
  text: string;
  pending: string;
} {
  const open = withoutExplained(alerts).filter(({ state }) => state === "firing");
  const others = Map.groupBy(open, statusOf);
  const count = (of: AlertStatus): number => others.get(of)?.length ?? 0;
  const needed = count("needed");
  const pending = alerts.filter(({ state }) => state === "pending").length;
  const none = open.length === 0 ? "No open alerts" : "No alerts need attention";
  const sentences = (["acknowledged", "silenced", "recovering"] as const)
    .filter((of) => count(of) > 0)
    .map((of) => `${count(of)}${needed === 0 ? "" : " more"} ${count(of) === 1 ? "is" : "are"} ${of}.`);
  const automated = others.get("needed")?.filter(isAutomated).length ?? 0;
  if (automated > 0)
    sentences.unshift(`Automation is handling ${needed === 1 ? "it" : `${automated} of them`}.`);
  return {
    title: needed === 0 ? none : `${needed} ${needed === 1 ? "alert needs" : "alerts need"} attention`,
    text: sentences.join(" "),
    pending: pending === 0 ? "" : counted(pending, "pending alert"),
  };
}

type AlertStatus = "needed" | "acknowledged" | "silenced" | "recovering";

function statusOf(alert: AlertRow): AlertStatus {
  if (needsAttention(alert)) return "needed";
  if (alert.acknowledged !== null) return "acknowledged";
  return alert.silenced === null ? "recovering" : "silenced";
}
