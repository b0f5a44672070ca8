// core: pure

import { drainsText, recurrenceText, schedulerNames } from "@ringrift/presentation/internal";
import type { Alert, Notification, RecoveryMemory } from "@ringrift/protocol";
import { asksForDrain, catalogEntry, isDrill, isGroupAlert, isSameFault } from "@ringrift/protocol/internal";

type ByNode = ReadonlyMap<string | null, readonly Alert[]>;

const maxLines = 3;
const maxNames = 5;

/** What automation does about the alerts, or why it does not act. */
export function automationLines(alerts: readonly Alert[]): readonly string[] {
  return linesOf(alerts, (alert) => {
    if (alert.automation !== undefined) return alert.automation.text;
    if (alert.severity !== "critical" || isDrill(alert) || isGroupAlert(alert) || alert.explainedBy !== null)
      return "";
    if (alert.kind === "job_stuck") return "Automatic job restarts are not enabled for this job.";
    return alert.node !== null && asksForDrain(alert)
      ? "No automatic drain or repair is enabled for this fault."
      : "";
  });
}

/** The conditions that have escalated the alerts. A stranded node's own alert already says it. */
export function conditionLines(alerts: readonly Alert[]): readonly string[] {
  return linesOf(alerts, ({ kind, condition }) =>
    kind === "node_out_of_service" ? "" : (condition?.text ?? ""),
  );
}

/** Whether the faults have cleared or recurred, and which critical faults preceded an outage. */
export function historyLines(alerts: readonly Alert[], byNode: ByNode): readonly string[] {
  const isOutage = ({ kind }: Alert): boolean =>
    kind === "node_out_of_service" || (catalogEntry(kind)?.explains === "node" && kind !== "repair_failed");
  const lastFaults = (outage: Alert): string => {
    const faults = (isOutage(outage) && outage.goneSeconds === null ? (byNode.get(outage.node) ?? []) : [])
      .filter((alert) => alert.severity === "critical" && !isOutage(alert) && !isDrill(alert))
      .filter(({ goneSeconds, state }) => goneSeconds === null || state !== "pending")
      .map(({ summary }) => summary);
    const named = [...new Set(faults)];
    const more = named.length > maxLines ? `; and ${named.length - maxLines} more` : "";
    return named.length === 0
      ? ""
      : `Last critical faults before the outage: ${named.slice(0, maxLines).join("; ")}${more}.`;
  };
  return [...clearedLines(alerts), ...linesOf(alerts, lastFaults), ...linesOf(alerts, recurrenceText)];
}

/** A recurring fault's alert stays open after it clears. A node is named only if none of its alerts has a present fault. */
function clearedLines(alerts: readonly Alert[]): readonly string[] {
  const nodes = [...Map.groupBy(alerts, ({ node }) => node)].map(([node, own]) => ({ node, own }));
  const isRecovering = ({ state, returns, goneSeconds }: Alert): boolean =>
    state === "firing" && returns > 0 && goneSeconds !== null;
  // A line that names no node reads as if it held for all alerts.
  return linesOf(nodes, ({ node, own }) =>
    (node === null ? alerts : own).every(isRecovering)
      ? "The fault has cleared. Its alert is still open, because the fault has recurred before."
      : "",
  );
}

/** Which faults of a closing notification are present again. A `removed` alert does not claim that its fault is gone. */
export function returnLines({ members = [] }: Notification, alerts: readonly Alert[]): readonly string[] {
  const present = Map.groupBy(
    alerts.filter(({ goneSeconds }) => goneSeconds === null),
    ({ node }) => node,
  );
  return linesOf(members, (member) =>
    member.resolution !== "removed" && present.get(member.node)?.some((alert) => isSameFault(alert, member))
      ? "The fault has since returned."
      : "",
  );
}

/** The scheduler state of a closing notification's nodes. Empty without a scheduler. */
export function closingLines(
  { members = [], since, ageSeconds }: Notification,
  { drains, isKnown, readings = [] }: RecoveryMemory,
  isAgent: (node: string) => boolean,
): readonly string[] {
  const nodes = [...new Set(members.flatMap(({ node }) => node ?? []))].filter(isAgent);
  const byNode = new Map(drains.map((drain) => [drain.node, drain]));
  return linesOf(
    nodes.map((node) => ({ node })),
    ({ node }) => {
      const drain = byNode.get(node);
      if (drain !== undefined)
        return `The node is still out of service. ${drainsText([node], [drain], (at) => timeText(at, since + ageSeconds))}`;
      for (const { scheduler, state, nodes: listed } of readings) {
        if (state !== "listed" || listed === undefined || listed.unlisted.includes(node)) continue;
        const out = listed.outOfService.find((each) => each.node === node && !each.isManaged);
        return out === undefined
          ? `The node is in service in ${schedulerNames[scheduler]}.`
          : `The node is still out of service in ${schedulerNames[scheduler]}: ${out.reason}.`;
      }
      return isKnown ? "The scheduler has not confirmed that the node is in service." : "";
    },
  );
}

/** Recipients may be in different time zones, so times include the zone. */
export function timeText(seconds: number, now: number): string {
  const [day, time = ""] = new Date(seconds * 1000).toISOString().split("T");
  return `${now - seconds < 43_200 ? "" : `${day} `}${time.slice(0, 5)} UTC`;
}

/** One line for each distinct text. It names its nodes, unless it holds for all. */
function linesOf<Item extends Pick<Alert, "node">>(
  items: readonly Item[],
  textOf: (item: Item) => string,
): readonly string[] {
  const total = new Set(items.map(({ node }) => node)).size;
  const groups = [...Map.groupBy(items, textOf)].filter(([text]) => text !== "");
  const lines = groups.slice(0, maxLines).map(([text, own]) => {
    const nodes = [...new Set(own.flatMap(({ node }) => node ?? []))];
    const more = nodes.length > maxNames ? ` and ${nodes.length - maxNames} more` : "";
    if (nodes.length === 0 || total === 1) return text;
    return `${nodes.length === total ? "Each node" : nodes.slice(0, maxNames).join(", ") + more}: ${text}`;
  });
  return groups.length > maxLines ? [...lines, "For the others, run: ringrift status"] : lines;
}
