// core: pure

import { needsAttention } from "@ringrift/presentation/internal";
import type { AlertRow, LeaderView, NodeHealth, OpenFault, ViewNode } from "@ringrift/protocol";
import { adviceOf, byUrgency, isDrill, isGroupAlert, isSameFault } from "@ringrift/protocol/internal";

/** No verdict may be OK while this is true of an alert. */
export function isUnhandledCritical(alert: AlertRow): boolean {
  return alert.severity === "critical" && needsAttention(alert) && !isDrill(alert);
}

/**
 * An alert outlives the report of its fault, for example while its node is off or starting. Clients derive their
 * verdicts from faults, so every response lists the faults of the firing alerts too.
 */
export class AlertedFaults {
  readonly #byNode: ReadonlyMap<string | null, readonly AlertRow[]>;
  readonly #wallSeconds: number;

  constructor(alerts: readonly AlertRow[], wallSeconds: number) {
    const firing = alerts.filter(
      (alert) => alert.state === "firing" && alert.quietSince === undefined && !isDrill(alert),
    );
    const groups = new Map(firing.filter(isGroupAlert).map((alert) => [alert.id, alert]));
    // A cause that has not fired yet counts in no verdict, so it must not hide anything.
    const pending = new Set(alerts.flatMap(({ id, state }) => (state === "pending" ? id : [])));
    // A group is listed through its members, which clients join into one incident. A capacity alert can outlast them.
    const parents = new Set(firing.map(({ explainedBy }) => explainedBy));
    const listed = firing.flatMap((alert) => {
      if (alert.explainedBy === null || pending.has(alert.explainedBy))
        return groups.has(alert.id) && parents.has(alert.id) ? [] : alert;
      const group = groups.get(alert.explainedBy);
      if (group === undefined) return [];
      const isRaised = alert.kind === "node_not_back" || alert.kind === "node_out_of_service";
      return isRaised ? { ...alert, severity: group.severity } : alert;
    });
    this.#byNode = Map.groupBy(listed, ({ node }) => node);
    this.#wallSeconds = wallSeconds;
  }

  addToNode<Node extends Pick<ViewNode, "id" | "state" | "faults">>(node: Node): Node {
    const faults = node.state === "retired" ? node.faults : this.#addTo(node.faults, node.id);
    return faults === node.faults ? node : { ...node, faults };
  }

  addToView(view: LeaderView): LeaderView {
    if (this.#byNode.size === 0) return view;
    const listed = new Set(view.nodes.map(({ id }) => id));
    const unlisted = [...this.#byNode.keys()].flatMap((id): ViewNode[] =>
      id === null || listed.has(id)
        ? []
        : [{ id, role: "agent", state: "unknown", faults: [], stoppedSeconds: null }],
    );
    const nodes = [...view.nodes, ...unlisted].map((node) => this.addToNode(node));
    return { ...view, nodes, faults: this.#addTo(view.faults, null) };
  }

  #addTo(faults: readonly OpenFault[], node: string | null): readonly OpenFault[] {
    const missing = this.#byNode
      .get(node)
      ?.filter((alert) => !faults.some((fault) => isSameFault(alert, fault) && isAsSevere(fault, alert)));
    if (!missing?.length) return faults;
    const isNotBack = missing.some(({ kind }) => kind === "node_not_back");
    const others = faults.filter((fault) =>
      fault.kind === "node_shut_down" ? !isNotBack : !missing.some((alert) => isSameFault(alert, fault)),
    );
    return [...others, ...missing.map((alert) => this.#faultOf(alert))].sort(byUrgency);
  }

  #faultOf(alert: AlertRow): OpenFault {
    const { kind, subject, severity, summary, evidence, needsInspection, gpuIndex, xid, since } = alert;
    const ageSeconds = Math.max(0, Math.round(this.#wallSeconds - since));
    const details = Object.entries({ evidence: evidence || undefined, needsInspection, gpuIndex, xid });
    const known = Object.fromEntries(details.filter(([, value]) => value !== undefined));
    return { kind, subject, severity, summary, ...adviceOf(alert), ...known, ageSeconds };
  }
}

function isAsSevere({ severity }: OpenFault, alert: AlertRow): boolean {
  return severity === "critical" || severity === alert.severity;
}

export function withAlertedFaults(
  nodes: readonly NodeHealth[],
  alerts: readonly AlertRow[],
  wallSeconds: number,
): readonly NodeHealth[] {
  const alerted = new AlertedFaults(alerts, wallSeconds);
  return nodes.map((node) => alerted.addToNode(node));
}
