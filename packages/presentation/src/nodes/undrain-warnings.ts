// core: pure
import type { AlertRow, Drain, StatusNode } from "@ringrift/protocol";
import { needsInspection } from "@ringrift/protocol/internal";

type NodeAlert = Pick<AlertRow, "node" | "kind" | "subject" | "severity" | "summary" | "state"> &
  Partial<Pick<AlertRow, "resolvedAt" | "resolution" | "needsInspection">>;

export interface UndrainFacts {
  readonly nodes: readonly Pick<StatusNode, "id" | "link" | "faults">[];
  /** The response to `undrainAlertsPath`. */
  readonly alerts: readonly NodeAlert[];
  readonly drains: readonly Drain[];
}

const maxNamed = 5;
/** Warnings that stand for a hardware fault that is no longer visible. */
const unfixedKinds: readonly string[] = ["inspection_required", "validation_failed"];

/** The request for the open alerts, and those that were resolved while these nodes were drained. */
export function undrainAlertsPath(ids: readonly string[], drains: readonly Drain[]): string {
  const batch = new Set(ids);
  const starts = drains.flatMap(({ node, since }) => (batch.has(node) && since !== null ? [since] : []));
  if (starts.length === 0) return "v1/alerts";
  const node = ids.length === 1 ? `&node=${encodeURIComponent(ids[0] ?? "")}` : "";
  return `v1/alerts?since=${Math.floor(Math.min(...starts))}${node}`;
}

/** What an operator should know before these nodes return to service. Acknowledgements and silences hide nothing. */
export function undrainWarnings(ids: readonly string[], facts: UndrainFacts): readonly string[] {
  const nodes = new Map(facts.nodes.map((node) => [node.id, node]));
  const open = facts.alerts.filter(({ state }) => state !== "resolved");
  const otherDrains = unrelatedDrains(ids, facts.drains);
  return ids.flatMap((id) => {
    const { link, faults: reported = [] } = nodes.get(id) ?? {};
    // Only alerts keep the faults of an offline node, and only reports are current without a leader.
    const faults = [...open.filter(({ node }) => node === id), ...reported]
      .filter(
        ({ kind, severity }) => (severity === "critical" && kind !== "drill") || unfixedKinds.includes(kind),
      )
      .filter(
        (fault, index, all) =>
          index === all.findIndex(({ kind, subject }) => kind === fault.kind && subject === fault.subject),
      );
    const other = otherDrains.get(id);
    // The alert of an inspection hold already names them.
    const hidden = faults.some(({ kind }) => kind === "inspection_required") ? [] : hiddenFaults(id, facts);
    return [
      ...faults
        .slice(0, maxNamed)
        .map(
          ({ severity, summary }) =>
            `has an open ${severity === "critical" ? "critical " : ""}fault: ${summary}`,
        ),
      ...(faults.length > maxNamed ? [`has ${faults.length} such faults in total`] : []),
      ...hidden.map((summary) => `needs an inspection for a fault that is no longer visible: ${summary}`),
      ...(link === "down" || link === "left" ? ["is offline, so its health is unknown"] : []),
      ...(other === undefined ? [] : [`was drained for another reason: ${other || "none recorded"}`]),
    ].map((text) => `${id} ${text.replace(/\.$/, "")}.`);
  });
}

/** The summaries of the faults whose evidence disappeared during the drain. A manual drain has no inspection hold. */
function hiddenFaults(id: string, { alerts, drains }: UndrainFacts): readonly string[] {
  const drainedAt = drains.find(({ node }) => node === id)?.since ?? Infinity;
  const hidden = alerts.filter(
    (alert) =>
      alert.node === id &&
      alert.resolution === "removed" &&
      (alert.resolvedAt ?? -Infinity) >= drainedAt &&
      needsInspection(alert),
  );
  return [...new Set(hidden.map(({ summary }) => summary))].slice(0, maxNamed);
}

/** The reasons that most of the batch does not share: ending the work on a rack must not release a node that awaits a part. */
function unrelatedDrains(ids: readonly string[], drains: readonly Drain[]): ReadonlyMap<string, string> {
  const batch = new Set(ids);
  const own = drains.filter(({ node }) => batch.has(node));
  // Slurm appends the progress of a reboot.
  const keyOf = ({ reason }: Drain): string => reason.replace(/ : .*/s, "");
  const counts = new Map<string, number>();
  for (const key of own.map(keyOf)) counts.set(key, (counts.get(key) ?? 0) + 1);
  const minority = own.filter((drain) => (counts.get(keyOf(drain)) ?? 0) <= own.length / 2);
  return new Map(minority.map(({ node, reason }) => [node, reason]));
}
