import { alertCountText, membersOf, needsAttention } from "@ringrift/presentation/internal";
import type { AlertRow } from "@ringrift/protocol";
import { type AlertList, durationText, plainRecovery, shellWord } from "@ringrift/protocol/internal";
import { remarksOf } from "./alert-remarks.ts";
import { namesText } from "./concern-text.ts";
import { dateTime, glyphs, severityTones, table, tint } from "./table.ts";

export interface AlertsScreenOptions {
  /** Every open alert, also those that are not listed. */
  readonly open: readonly AlertRow[];
  /** Contains the members of resolved incidents, if they have no rows of their own. */
  readonly folded?: readonly AlertRow[];
  /** Says how many more there are; empty for none. */
  readonly more: string;
}

/** The screen of `ringrift alerts`: the open ones with who takes care of them, then those that are over. */
export function alertsScreen(
  { alerts, timestamp }: AlertList,
  { open, folded = [], more }: AlertsScreenOptions,
): string {
  const listed = alerts.filter(({ resolvedAt }) => resolvedAt === null);
  const past = alerts.filter(({ resolvedAt }) => resolvedAt !== null);
  const isPendingListed = listed.some(({ state }) => state === "pending");
  const first = listed.find(needsAttention);
  const { title, text, pending } = alertCountText(open);
  const blocks = [
    listed.length === 0 ? "No open alerts." : openTable(listed, open, timestamp),
    ...(past.length === 0 ? [] : [pastTable(past, folded)]),
    ...(more === "" ? [] : [more]),
    ...(listed.length === 0 ? [] : [`${title}. ${text}`.trim()]),
    ...(pending === "" || isPendingListed ? [] : [`${pending}: ringrift alerts --all`]),
    ...(first === undefined
      ? []
      : [
          tint(
            `more: ${first.node === null ? "" : `ringrift node ${shellWord(first.node)}    `}ringrift ack ${shellWord(first.id)} --reason "..."`,
            "dim",
          ),
        ]),
  ];
  return blocks.join("\n\n");
}

function openTable(alerts: readonly AlertRow[], open: readonly AlertRow[], now: number): string {
  const followers = Map.groupBy(open, ({ explainedBy }) => explainedBy);
  return table(
    ["ALERT", "SEVERITY", "NODE", "AGE", "SUMMARY"],
    alerts.map((alert) => [
      alert.id,
      severityWord(alert),
      alert.node ?? "cluster",
      durationText(Math.max(0, now - alert.since)),
      [
        alert.summary,
        ...remarksOf(alert, countFollowers(alert.id, followers), now).map((text) => tint(text, "dim")),
      ].join("\n"),
    ]),
  );
}

/** Also those that follow through others: a rack explains its nodes, and they explain their GPUs. */
function countFollowers(id: string, followers: ReadonlyMap<string | null, readonly AlertRow[]>): number {
  const found = new Set([id]);
  for (const each of found) for (const follower of followers.get(each) ?? []) found.add(follower.id);
  return found.size - 1;
}

function pastTable(alerts: readonly AlertRow[], folded: readonly AlertRow[]): string {
  return table(
    ["RESOLVED", "SEVERITY", "NODE", "AT", "DURATION", "SUMMARY"],
    alerts.map((alert) => [
      alert.id,
      alert.severity,
      alert.node ?? "cluster",
      dateTime(alert.resolvedAt ?? 0),
      durationText(Math.max(0, (alert.resolvedAt ?? 0) - alert.since)),
      resolvedSummary(alert) + membersText(membersOf(alert, folded)),
    ]),
  );
}

function membersText(members: readonly AlertRow[]): string {
  const nodes = [...new Set(members.flatMap(({ node }) => node ?? []))];
  return nodes.length === 0
    ? ""
    : `\n${tint(`Affected: ${namesText(nodes)}. --all lists their alerts.`, "dim")}`;
}

function resolvedSummary({ summary, resolution, resolutionReason }: AlertRow): string {
  if (resolution === undefined) return summary;
  const isPlain = resolutionReason === undefined || resolutionReason === plainRecovery.resolutionReason;
  return `${summary} (${resolution})${isPlain ? "" : `. ${resolutionReason}`}`;
}

function severityWord(alert: AlertRow): string {
  const { severity } = alert;
  const tone = needsAttention(alert) ? severityTones[severity] : "dim";
  return tint(`${glyphs[tone]} ${severity}`, tone);
}
