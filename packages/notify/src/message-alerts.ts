// core: pure
import { type AlertResolution, type GroupMember, isJobEnd, singleLine } from "@ringrift/protocol/internal";
import { inertText } from "./inert-text.ts";

/** One alert of a message, as in the webhook payload. */
export type MessageAlert = Pick<
  GroupMember,
  | "id"
  | "node"
  | "kind"
  | "subject"
  | "severity"
  | "summary"
  | "state"
  | "user"
  | "resolution"
  | "resolutionReason"
>;

export const maxMessageAlerts = 100;
/** Leaves room for the action and command in a chat message. */
const maxListLength = 1200;
const maxNamesPerLine = 5;

/** The outcomes that may need attention come first, so that truncation does not hide them. */
const resolutionOrder: readonly (AlertResolution | undefined)[] = [
  "failed",
  "restarted",
  "ended",
  "removed",
  undefined,
  "repaired",
  "recovered",
];
const resolutionLabels: Readonly<Record<AlertResolution, string>> = {
  recovered: "Recovered",
  repaired: "Repaired",
  removed: "Removed",
  failed: "Failed",
  restarted: "Restarted",
  ended: "Ended",
};

export function messageAlerts(members: readonly GroupMember[]): readonly MessageAlert[] {
  return members
    .toSorted((a, b) => resolutionOrder.indexOf(a.resolution) - resolutionOrder.indexOf(b.resolution))
    .map(({ id, node, kind, subject, severity, summary, state, user, resolution, resolutionReason }) => ({
      id,
      node,
      kind,
      subject: singleLine(subject),
      severity,
      summary: inertText(summary),
      state,
      ...(user && { user: singleLine(user) }),
      ...(resolution && { resolution }),
      ...(resolutionReason && { resolutionReason: inertText(resolutionReason) }),
    }));
}

/** Gives each node its own fault and resolution. What all alerts share is stated once. */
export function alertLines(alerts: readonly MessageAlert[]): readonly string[] {
  const outcomes = new Set(alerts.map(resolutionText));
  const shared = outcomes.size === 1 ? [...outcomes].filter((text) => text !== "") : [];
  const byText = Map.groupBy(alerts, (alert) =>
    `${sentence(alert.summary)} ${outcomes.size > 1 ? resolutionText(alert) : ""}`.trimEnd(),
  );
  if (byText.size === 1) return shared;
  const lines: string[] = [];
  for (const [text, same] of byText) {
    if (lines.join("\n").length >= maxListLength) break;
    lines.push(`${nodeList(same)}: ${text}`);
  }
  const omitted = [...byText.values()].slice(lines.length).flat().length;
  const more = omitted === 0 ? [] : [`And ${omitted.toLocaleString("en")} more: see \`ringrift alerts\`.`];
  return [...shared, ...lines, ...more];
}

export function usersOf(alerts: readonly MessageAlert[]): readonly string[] {
  return [...new Set(alerts.flatMap(({ user }) => user ?? []))];
}

export function userLines(users: readonly string[]): readonly string[] {
  return users.length === 0
    ? []
    : [`${users.length === 1 ? "User" : "Users"}: ${inertText(shortList(users))}.`];
}

function resolutionText({ resolution, resolutionReason }: MessageAlert): string {
  if (resolution === undefined) return "";
  if (isJobEnd(resolution) && resolutionReason) return sentence(resolutionReason);
  return sentence(resolutionLabels[resolution] + (resolutionReason ? `: ${resolutionReason}` : ""));
}

function nodeList(alerts: readonly MessageAlert[]): string {
  return shortList([...new Set(alerts.map(({ node }) => node ?? "Cluster"))]);
}

export function shortList(names: readonly string[]): string {
  const more = names.length - maxNamesPerLine;
  return (
    names.slice(0, maxNamesPerLine).join(", ") + (more > 0 ? ` and ${more.toLocaleString("en")} more` : "")
  );
}

export function sentence(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}
