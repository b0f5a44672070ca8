// core: pure
import {
  type AlertRow,
  alertCountText,
  type Cause,
  type Concern,
  joinIncidents,
  type LiveAlerts,
  type LiveNeed,
  naturalOrder,
  needsPerson,
  withoutExplained,
} from "@ringrift/protocol";
import { type NeedParts, needOf } from "./live-need.ts";

/** More are no help to one person; a search finds the others. */
const [mostCards, mostPending] = [50, 20];

/** Of a server that has just started: an empty page would say that all is well. */
export const alertsUnknown: LiveAlerts = {
  headline: { tone: "unknown", title: "Alerts are not available yet", text: "This server has just started." },
  cards: [],
  moreCards: 0,
  pending: [],
  morePending: 0,
};

/**
 * The page of alerts. Its cards hold the alerts that `ringrift alerts` lists, and no others.
 *
 * @param search Words that an alert must have to be shown. The headline counts all.
 */
export function composeLiveAlerts(
  parts: NeedParts & { readonly hasLeader: boolean },
  search = "",
): LiveAlerts {
  const { wallSeconds } = parts;
  const open = parts.alerts.filter(({ state }) => state !== "resolved");
  const followers = Map.groupBy(open, ({ explainedBy }) => explainedBy);
  const words = search.toLowerCase().split(/\s+/);
  const fits = (alert: AlertRow): boolean => {
    const nodes = followers.get(alert.id)?.map(({ node }) => node) ?? [];
    const { id, node, kind, severity, summary } = alert;
    const line = [id, node, kind, severity, summary, ...nodes].join(" ").toLowerCase();
    return words.every((word) => line.includes(word));
  };
  const causes = joinIncidents(
    withoutExplained(open)
      .filter(fits)
      .map((alert) => concernOf(alert, wallSeconds)),
    wallSeconds,
  );
  const isNeeded = ({ alerts }: Cause): number => Number(alerts.some(needsPerson));
  const shown = new Set(causes.toSorted((a, b) => isNeeded(b) - isNeeded(a)).slice(0, mostCards));
  const pending = open
    .filter((alert) => alert.state === "pending" && fits(alert))
    .sort((a, b) => (a.firesAt ?? Number.MAX_VALUE) - (b.firesAt ?? Number.MAX_VALUE));
  return {
    headline: headlineOf(open, causes, parts.hasLeader),
    cards: causes.filter((cause) => shown.has(cause)).map((cause) => cardOf(cause, followers, parts)),
    moreCards: causes.length - shown.size,
    pending: pending.slice(0, mostPending),
    morePending: Math.max(0, pending.length - mostPending),
  };
}

function headlineOf(
  open: readonly AlertRow[],
  causes: readonly Cause[],
  hasLeader: boolean,
): LiveAlerts["headline"] {
  const { title, text, pending } = alertCountText(open);
  const worst = open.find(needsPerson)?.severity ?? "info";
  const sentences = [
    hasLeader ? "" : "The cluster has no leader, so alerts cannot fire or resolve.",
    text,
    pending === "" ? "" : `${pending}.`,
    causes.some(({ alerts }) => alerts.length > 1) ? "Nodes with the same fault are grouped." : "",
  ];
  const calm = open.length === 0 && hasLeader ? "ok" : "unknown";
  return { tone: worst === "info" ? calm : worst, title, text: sentences.filter(Boolean).join(" ") };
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
  followers: ReadonlyMap<string | null, readonly AlertRow[]>,
  parts: NeedParts,
): LiveNeed {
  const following = cause.alerts.flatMap(({ id }) => followers.get(id) ?? []);
  // The alert of nodes that stopped together is of no node, and theirs follow from it.
  const nodes =
    cause.nodes.length > 0
      ? cause.nodes
      : [...new Set(following.flatMap(({ node }) => node ?? []))].sort(naturalOrder);
  // The other faults of its nodes have cards of their own.
  return { ...needOf({ ...cause, nodes }, { ...parts, alerts: [] }, parts), others: [], also: [] };
}
