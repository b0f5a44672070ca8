// core: pure

import {
  alertCountText,
  type Cause,
  type Concern,
  joinIncidents,
  needsAttention,
  withoutExplained,
} from "@ringrift/presentation/internal";
import type { AlertRow, LiveAlerts } from "@ringrift/protocol";
import { type LiveNeed, naturalOrder } from "@ringrift/protocol/internal";
import { type AlertCardInputs, alertCardOf } from "./alert-card.ts";

/** Longer lists are not useful to an operator; search finds the rest. */
const [maxCards, maxPending] = [50, 20];

/** The response of a server that has just started: an empty list would imply a healthy cluster. */
export const alertsUnknown: LiveAlerts = {
  headline: { tone: "unknown", title: "Alerts are not available yet", text: "This server has just started." },
  cards: [],
  moreCards: 0,
  pending: [],
  morePending: 0,
};

/**
 * The dashboard's alerts page. Its cards contain exactly the alerts that `ringrift alerts` lists.
 *
 * @param search Terms that an alert must contain to be shown. The headline counts all alerts.
 */
export function composeLiveAlerts(
  parts: AlertCardInputs & { readonly hasLeader: boolean },
  search = "",
): LiveAlerts {
  const { wallSeconds } = parts;
  const open = parts.alerts.filter(({ state }) => state !== "resolved");
  const inhibitedByAlert = Map.groupBy(open, ({ explainedBy }) => explainedBy);
  const words = [...new Set(search.toLowerCase().split(/\s+/))];
  const matches = (alert: AlertRow): boolean => {
    const nodes = inhibitedByAlert.get(alert.id)?.map(({ node }) => node) ?? [];
    const { id, node, kind, severity, summary } = alert;
    const line = [id, node, kind, severity, summary, ...nodes].join(" ").toLowerCase();
    return words.every((word) => line.includes(word));
  };
  const causes = joinIncidents(
    withoutExplained(open)
      .filter(matches)
      .map((alert) => concernOf(alert, wallSeconds)),
    wallSeconds,
  );
  const attentionRank = ({ alerts }: Cause): number => Number(alerts.some(needsAttention));
  const shown = new Set(causes.toSorted((a, b) => attentionRank(b) - attentionRank(a)).slice(0, maxCards));
  const pending = open
    .filter((alert) => alert.state === "pending" && matches(alert))
    .sort((a, b) => (a.firesAt ?? Number.MAX_VALUE) - (b.firesAt ?? Number.MAX_VALUE));
  return {
    headline: headlineOf(open, causes, parts.hasLeader),
    cards: causes.filter((cause) => shown.has(cause)).map((cause) => cardOf(cause, inhibitedByAlert, parts)),
    moreCards: causes.length - shown.size,
    pending: pending.slice(0, maxPending),
    morePending: Math.max(0, pending.length - maxPending),
  };
}

function headlineOf(
  open: readonly AlertRow[],
  causes: readonly Cause[],
  hasLeader: boolean,
): LiveAlerts["headline"] {
  const { title, text, pending } = alertCountText(open);
  const worst = open.find(needsAttention)?.severity ?? "info";
  const sentences = [
    hasLeader ? "" : "The cluster has no leader, so alerts cannot fire or resolve.",
    text,
    pending === "" ? "" : `${pending}.`,
    causes.some(({ alerts }) => alerts.length > 1) ? "Nodes with the same fault are grouped." : "",
  ];
  const idleTone = open.length === 0 && hasLeader ? "ok" : "unknown";
  return { tone: worst === "info" ? idleTone : worst, title, text: sentences.filter(Boolean).join(" ") };
}

function concernOf(alert: AlertRow, wallSeconds: number): Concern {
  const { node, since, quietSince, acknowledged, silenced } = alert;
  const back = quietSince === undefined ? {} : { backSeconds: Math.round(wallSeconds - quietSince) };
  return {
    id: node,
    role: "agent",
    fault: { ...alert, ageSeconds: wallSeconds - since, ...back },
    isNew: false,
    alert,
    handled: (acknowledged ?? silenced) === null ? null : alert,
    incident: null,
  };
}

function cardOf(
  cause: Cause,
  inhibitedByAlert: ReadonlyMap<string | null, readonly AlertRow[]>,
  parts: AlertCardInputs,
): LiveNeed {
  const inhibited = cause.alerts.flatMap(({ id }) => inhibitedByAlert.get(id) ?? []);
  // A group alert has no node, so use the nodes of the alerts that it inhibits.
  const nodes =
    cause.nodes.length > 0
      ? cause.nodes
      : [...new Set(inhibited.flatMap(({ node }) => node ?? []))].sort(naturalOrder);
  // Other faults on these nodes have their own cards.
  return { ...alertCardOf({ ...cause, nodes }, { ...parts, alerts: [] }, parts), others: [], also: [] };
}
