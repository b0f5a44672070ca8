// core: pure
import type { AlertRow, Drain } from "@ringrift/protocol";
import {
  durationText,
  isSchedulerFault,
  needsInspection,
  type StatusNode,
} from "@ringrift/protocol/internal";

type NodeAlert = Pick<AlertRow, "node" | "kind" | "subject" | "severity" | "summary" | "state"> &
  Partial<Pick<AlertRow, "resolvedAt" | "resolution" | "needsInspection">>;

export interface UndrainFacts {
  readonly nodes: readonly Pick<StatusNode, "id" | "link" | "faults">[];
  /** Open alerts, and those resolved after `hiddenFaultsSince`. */
  readonly alerts: readonly NodeAlert[];
  readonly drains: readonly Drain[];
  readonly timestamp: number;
}

const maxNamed = 5;
const hiddenFaultSeconds = 7 * 86_400;
/** Warnings that stand for a hardware fault that is no longer visible. */
const unfixedKinds: readonly string[] = ["inspection_required", "validation_failed"];

/** What an operator should know before these nodes return to service. Acknowledgements and silences hide nothing. */
export function undrainWarnings(ids: readonly string[], facts: UndrainFacts): readonly string[] {
  const nodes = new Map(facts.nodes.map((node) => [node.id, node]));
  const open = facts.alerts.filter(({ state }) => state !== "resolved");
  const otherDrains = unrelatedDrains(ids, facts.drains);
  return ids.flatMap((id) => {
    const { link, faults: reported = [] } = nodes.get(id) ?? {};
    // Only alerts keep the faults of an offline node, and only reports are current without a leader.
    const faults = [...open.filter(({ node }) => node === id), ...reported]
      // The undrain is what resolves these.
      .filter((fault) => !isSchedulerFault(fault))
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
      ...hidden,
      ...(link === "down" || link === "left" ? ["is offline, so its health is unknown"] : []),
      ...(other === undefined ? [] : [`was drained for another reason: ${other || "none recorded"}`]),
    ].map((text) => `${id} ${text.replace(/\.$/, "")}.`);
  });
}

/** From when a fault that disappeared still counts. A drain's time alone is unreliable: Slurm renews it at each reboot. */
export function hiddenFaultsSince(id: string, { drains, timestamp }: Omit<UndrainFacts, "alerts">): number {
  return Math.min(timestamp - hiddenFaultSeconds, drains.find(({ node }) => node === id)?.since ?? Infinity);
}

/** The faults that need an inspection, but whose evidence is gone. Only automatic drains have an inspection hold. */
function hiddenFaults(id: string, facts: UndrainFacts): readonly string[] {
  const since = hiddenFaultsSince(id, facts);
  const hidden = facts.alerts
    .filter((alert) => alert.node === id && alert.resolution === "removed" && needsInspection(alert))
    .map(({ summary, resolvedAt }) => [summary, resolvedAt ?? -Infinity] as const)
    .filter(([, at]) => at >= since)
    .toSorted(([, a], [, b]) => a - b);
  return [...new Map(hidden)].slice(-maxNamed).map(([summary, at]) => {
    const age = durationText(Math.max(0, Math.round(facts.timestamp - at)));
    return `had a fault that needs an inspection, and whose alert closed ${age} ago: ${summary}`;
  });
}

/** The reasons that most of the batch does not share: ending the work on a rack must not release a node that awaits a part. */
function unrelatedDrains(ids: readonly string[], drains: readonly Drain[]): ReadonlyMap<string, string> {
  const batch = new Set(ids);
  const own = drains.filter(({ node }) => batch.has(node));
  // Slurm appends the progress of a reboot.
  const keyOf = ({ reason }: Drain): string => reason.replace(/ : .*/s, "");
  const byKey = Map.groupBy(own, keyOf);
  const minority = own.filter((drain) => (byKey.get(keyOf(drain))?.length ?? 0) <= own.length / 2);
  return new Map(minority.map(({ node, reason }) => [node, reason]));
}
