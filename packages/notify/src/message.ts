// core: pure

import type { FaultSeverity, Notification } from "@ringrift/protocol";
import {
  capitalized,
  durationText,
  type OwnerEvent,
  type OwnerEventGroup,
  singleLine,
} from "@ringrift/protocol/internal";
import { closingTitle, hasUnrecoveredJob } from "./closing-title.ts";
import { inertText, withInertTexts } from "./inert-text.ts";
import {
  alertLines,
  type MessageAlert,
  maxMessageAlerts,
  messageAlerts,
  sentence,
  shortList,
  userLines,
  usersOf,
} from "./message-alerts.ts";
import { deliveryTo, type MessageReason, messageNumber } from "./plan/due-message.ts";
import { isHang } from "./plan/hang-groups.ts";
import { incidentName } from "./plan/incident-names.ts";
import { membersOf, nodesOf, rankOf, wasSent } from "./plan/notification-log.ts";

/** One message, as every receiver gets it. Each receiver gives it its own form. */
export interface Message {
  /** The same each time this message is sent, and no other message has it. */
  readonly id: string;
  /** Id of the first message of its notification. */
  readonly thread: string;
  readonly reason: MessageReason | "test";
  readonly severity: FaultSeverity;
  /** What is wrong, where and since when, in at most 100 characters: it fits on a locked phone. */
  readonly title: string;
  /** Whole sentences, each a line of its own. */
  readonly lines: readonly string[];
  /** What to type next; null where that is not one command. */
  readonly command: string | null;
  readonly links: readonly MessageLink[];
  readonly source: MessageSource;
  /** Up to 100 of its alerts. In an update, the new ones come first. */
  readonly alerts?: readonly MessageAlert[];
  /** How many alerts are missing from `alerts`. */
  readonly truncatedAlerts?: number;
  /** @internal What an owner notification reports. */
  readonly events?: readonly (Omit<OwnerEvent, "cause" | "title"> &
    Pick<OwnerEventGroup, "count" | "jobs">)[];
  /** Earlier keys of the same cause, whose incidents this one replaces. */
  readonly olderKeys: readonly string[];
}

interface MessageLink {
  readonly text: string;
  readonly url: string;
}

/** What a message is about, for programs that read it. */
interface MessageSource {
  /** The same for all messages of one cause, and for the same fault the next time. */
  readonly key: string;
  /** Of this occurrence. */
  readonly id: string;
  readonly cluster: string;
  /** Null for what concerns the cluster. */
  readonly node: string | null;
  readonly nodes: number;
  readonly kind: string;
  readonly subject: string;
  /** The owner of its jobs, if they have exactly one. */
  readonly user?: string | undefined;
  /** Seconds since 1970. */
  readonly since: number;
  readonly lastedSeconds: number;
}

/** What a message says besides its notification. */
export interface MessageContext {
  readonly cluster: string;
  /** Where people open the page; null where only this host can. */
  readonly pageUrl: string | null;
  /** Of the times in the text, such as `Europe/Berlin`; null is the server's own. */
  readonly timeZone: string | null;
  readonly wallSeconds: number;
  /** What has happened because of the fault, as whole sentences. */
  readonly effects: readonly string[];
  /** @internal The state of the nodes, for a closing notification. */
  readonly closingLines?: readonly string[] | undefined;
  /** @internal The nodes of a closing notification that are offline now. */
  readonly offlineNodes?: readonly string[] | undefined;
  /** The recommended actions for the current state. The default is the fault's own action. */
  readonly action?: string;
  readonly command: string | null;
  /** It may have arrived before. */
  readonly isRepeat: boolean;
  /** Name of the receiver; the first one that was told unless given. */
  readonly receiver?: string;
}

export const duplicateNote = "This may be a duplicate: delivery of the previous attempt was not confirmed.";
const longestTitle = 100;
const longestName = 28;

export function composeMessage(raw: Notification, reason: MessageReason, context: MessageContext): Message {
  const notification = withInertTexts({ ...raw, action: context.action ?? raw.action });
  const { severity, id, node, nodes, kind, subject, since, lastedSeconds } = notification;
  const isOver = reason === "over";
  const alerts = messageAlerts(membersOf(raw));
  const users = usersOf(alerts);
  const [key = "", ...olderKeys] = (notification.incidents ?? [incidentName(raw)]).map(
    (name) => `${context.cluster} ${name}`,
  );
  return {
    id: idOf(notification, reason, context.receiver),
    thread: `${id}-new`,
    reason,
    severity,
    title: titleOf(notification, reason, context),
    lines: [
      ...opening(notification, reason, context.receiver),
      ...(isOver
        ? [
            ...offlineLines(notification, context),
            ...alertLines(alerts),
            ...(context.closingLines ?? []).map(inertText),
          ]
        : [...details(notification, alerts), ...context.effects.map(inertText)]),
      ...userLines(users),
      ...(context.isRepeat ? [duplicateNote] : []),
    ],
    command: isOver || context.command === null ? null : singleLine(context.command),
    links: linksOf(notification, context, isOver),
    source: {
      key,
      id,
      cluster: context.cluster,
      node,
      nodes,
      kind,
      subject,
      ...(users.length === 1 && { user: users[0] }),
      since,
      lastedSeconds,
    },
    alerts: alerts.slice(0, maxMessageAlerts),
    truncatedAlerts: Math.max(0, alerts.length - maxMessageAlerts) + (isOver ? (raw.droppedMembers ?? 0) : 0),
    olderKeys,
  };
}

/** A retry that announces other alerts gets another ID. Otherwise receivers would discard it as a duplicate. */
function idOf(notification: Notification, reason: MessageReason, receiver?: string): string {
  const { id, severity } = notification;
  const number = messageNumber(notification, receiver, reason);
  const base = [id, reason, ...(number === 1 ? [] : [number])].join("-");
  if (reason === "over" || reason === "reminder") return base;
  const members = membersOf(notification);
  const isUnchanged =
    (deliveryTo(notification, receiver)?.severity ?? severity) === severity &&
    members.every((member) => id.startsWith(member.id) && member.parts === undefined);
  const content = members.map((member) => `${member.id} ${member.severity} ${member.parts}`);
  return isUnchanged ? base : `${base}-${checksum(content.sort().join())}`;
}

export function checksum(text: string): string {
  let sum = 0;
  for (const character of text) sum = (sum * 131 + character.charCodeAt(0)) % 4_294_967_291;
  return sum.toString(36);
}

/** Whether the text, which describes one node, would be wrong for another node of the group. */
function isMixed({ members = [] }: Notification): boolean {
  const summaries = new Set(members.filter((member) => !isHang(member)).map(({ summary }) => summary));
  return summaries.size > 1 && nodesOf(members).length > 1;
}

/** A message that shows that a receiver works. */
export function testMessage(
  { cluster, pageUrl, wallSeconds }: Pick<MessageContext, "cluster" | "pageUrl" | "wallSeconds">,
  sender: string,
  user?: string,
): Message {
  const id = `test-${Math.round(wallSeconds * 1000)}`;
  return {
    id,
    thread: id,
    reason: "test",
    severity: "info",
    title: fitted("TEST ", `cluster ${cluster}`, "test notification", ""),
    lines: [`Server ${sender} sent this test notification. No action is required.`],
    command: null,
    links: pageUrl === null ? [] : [{ text: "Open dashboard", url: pageUrl }],
    source: {
      key: `${cluster} test`,
      id: "test",
      cluster,
      node: null,
      nodes: 0,
      kind: "test",
      ...(user !== undefined && { user }),
      subject: "cluster",
      since: Math.round(wallSeconds),
      lastedSeconds: 0,
    },
    alerts: [],
    truncatedAlerts: 0,
    olderKeys: [],
  };
}

function titleOf(
  notification: Notification,
  reason: MessageReason,
  { timeZone, wallSeconds, cluster, offlineNodes = [] }: MessageContext,
): string {
  const { severity, summary, node, nodes, since, lastedSeconds } = notification;
  const where = node === null ? cluster : shortened(node);
  const others = node === null ? 0 : nodes - 1;
  const count = others.toLocaleString("en");
  const title = (first: string, last: string): string => {
    if (others < 1) return fitted(first, where, summary, last);
    return isMixed(notification)
      ? fitted(first, where, summary, `, +${count} ${others === 1 ? "node" : "nodes"}${last}`)
      : fitted(first, `${where} and ${count} more`, summary, last);
  };
  const word = severity.toUpperCase();
  if (reason === "over") {
    const [status, outcome] = closingTitle(membersOf(notification));
    if (offlineNodes.length > 0)
      return title(
        `${status} `,
        `, but ${nodes > 1 ? `${offlineNodes.length} offline` : "the node is offline"}`,
      );
    return title(`${status} `, `, ${outcome} ${durationText(lastedSeconds)}`);
  }
  if (reason === "reminder") return title(`STILL ${word} `, `, for ${durationText(lastedSeconds)}`);
  return title(`${word} `, `, since ${clockTime(since, wallSeconds, timeZone)}`);
}

/** Only the summary is cut: the other parts say who must come, where to, and how urgent it is. */
export function fitted(first: string, where: string, summary: string, last: string): string {
  const room = longestTitle - first.length - where.length - 2 - last.length;
  const cut = summary.length <= room ? summary : `${summary.slice(0, room - 1).trimEnd()}…`;
  return `${first}${where}: ${cut}${last}`;
}

/** Both ends of a long name tell nodes apart. */
function shortened(name: string): string {
  return name.length <= longestName ? name : `${name.slice(0, 13)}…${name.slice(-14)}`;
}

function opening(notification: Notification, reason: MessageReason, receiver?: string): readonly string[] {
  const { lastedSeconds, summary } = notification;
  const lasted = durationText(lastedSeconds);
  switch (reason) {
    case "new":
      return [];
    case "again":
      return ["The alert is firing again after it was resolved."];
    case "grown":
      return [updateText(notification, receiver)];
    case "reminder":
      return [`This alert has been unacknowledged for ${lasted}.`];
    case "over":
      return [
        `${hasUnrecoveredJob(membersOf(notification)) ? "Alert closed" : "Resolved"}${isMixed(notification) ? "." : `: ${sentence(summary)}`} Duration: ${lasted}.`,
      ];
  }
}

/** A closing notification is delayed, so it can follow that of its node's next outage. */
function offlineLines({ nodes }: Notification, { offlineNodes = [] }: MessageContext): readonly string[] {
  if (offlineNodes.length === 0) return [];
  return [nodes > 1 ? `Now offline: ${inertText(shortList(offlineNodes))}.` : "The node is now offline."];
}

function updateText(notification: Notification, receiver = ""): string {
  if (rankOf(notification) > rankOf(deliveryTo(notification, receiver) ?? notification))
    return "The severity has increased.";
  const unsent = membersOf(notification).filter((member) => !wasSent(member, receiver));
  const count = unsent.length;
  if (count > 0 && unsent.every(({ escalation, escalations }) => escalation && !escalations))
    return `Automation is not handling ${count === 1 ? "this alert" : "these alerts"}.`;
  return `${count.toLocaleString("en")} ${count === 1 ? "alert is" : "alerts are"} new or worse since the last notification.`;
}

function details(notification: Notification, alerts: readonly MessageAlert[]): readonly string[] {
  const { node, nodes, names, evidence, action, summary } = notification;
  const hasOneText = !isMixed(notification);
  const scope = hasOneText || node === null ? "" : ` for ${node}`;
  const more = nodes - names.length;
  const list = names.join(", ");
  return [
    // The title may have been cut.
    ...(hasOneText && summary.length > 40 ? [sentence(capitalized(summary))] : []),
    ...(hasOneText && nodes > 1
      ? [
          `${nodes.toLocaleString("en")} nodes: ${list}${more > 0 ? ` and ${more.toLocaleString("en")} more` : ""}.`,
        ]
      : []),
    ...alertLines(alerts),
    ...(evidence === undefined || evidence === "" ? [] : [`Evidence${scope}: ${sentence(evidence)}`]),
    ...(action === "" ? [] : [`Recommended action${scope}: ${sentence(action)}`]),
  ];
}

function linksOf(
  { node, kind, id }: Notification,
  { pageUrl }: MessageContext,
  isOver: boolean,
): readonly MessageLink[] {
  if (pageUrl === null) return [];
  const page = pageUrl.replace(/\/$/, "");
  const where =
    node === null
      ? { text: `Alert ${id}`, url: `${page}/#/alerts` }
      : { text: `Node ${node}`, url: `${page}/#/nodes/${encodeURIComponent(node)}` };
  const runbook = { text: "Runbook", url: `${page}/runbooks/${encodeURIComponent(kind)}` };
  return isOver ? [where] : [where, runbook];
}

/** "02:14 UTC", and with its date when that was not in the last day. */
export function clockTime(seconds: number, now: number, timeZone: string | null): string {
  const isRecent = Math.abs(now - seconds) < 20 * 3600;
  return new Intl.DateTimeFormat("en-GB", {
    ...(timeZone === null ? {} : { timeZone }),
    ...(isRecent ? {} : { day: "numeric", month: "short" }),
    hour: "2-digit",
    minute: "2-digit",
    timeZoneName: "short",
  }).format(seconds * 1000);
}
