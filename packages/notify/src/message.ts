// core: pure
import { durationText, type FaultSeverity, type Notification } from "@ringrift/protocol";
import { singleLine } from "@ringrift/protocol/internal";
import { inertText, withInertTexts } from "./inert-text.ts";
import { deliveryTo, type MessageReason, messageNumber } from "./plan/due-message.ts";
import { incidentName } from "./plan/incident-names.ts";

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
  /** Further keys under which older versions opened incidents of the same cause. */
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
  readonly command: string | null;
  /** It may have arrived before. */
  readonly isRepeat: boolean;
  /** Name of the receiver; the first one that was told unless given. */
  readonly receiver?: string;
}

const longestTitle = 100;
const longestName = 28;

export function composeMessage(raw: Notification, reason: MessageReason, context: MessageContext): Message {
  const notification = withInertTexts(raw);
  const { severity, id, node, nodes, kind, subject, since, lastedSeconds } = notification;
  const isOver = reason === "over";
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
      ...(isOver ? [] : [...details(notification), ...context.effects.map(inertText)]),
      ...(context.isRepeat
        ? ["This may be a duplicate: delivery of the previous attempt was not confirmed."]
        : []),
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
      since,
      lastedSeconds,
    },
    olderKeys,
  };
}

function idOf(notification: Notification, reason: MessageReason, receiver?: string): string {
  const { id, severity, nodes } = notification;
  const number = messageNumber(notification, receiver, reason);
  const delivered = deliveryTo(notification, receiver) ?? notification;
  // One that says more than at the first try is another message to those who leave out doubles.
  const hasGrown = delivered.nodes !== nodes || delivered.severity !== severity;
  return [id, reason, ...(number === 1 ? [] : [number]), ...(hasGrown ? [severity, nodes] : [])].join("-");
}

/** A message that shows that a receiver works. */
export function testMessage(
  { cluster, pageUrl, wallSeconds }: Pick<MessageContext, "cluster" | "pageUrl" | "wallSeconds">,
  sender: string,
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
      subject: "cluster",
      since: Math.round(wallSeconds),
      lastedSeconds: 0,
    },
    olderKeys: [],
  };
}

function titleOf(
  { severity, summary, node, nodes, since, lastedSeconds }: Notification,
  reason: MessageReason,
  { timeZone, wallSeconds, cluster }: MessageContext,
): string {
  const where = node === null ? cluster : shortened(node);
  const others = node === null ? 0 : nodes - 1;
  const more = others < 1 ? "" : ` and ${others.toLocaleString("en")} more`;
  const word = severity.toUpperCase();
  if (reason === "over")
    return fitted("RESOLVED ", where + more, summary, `, lasted ${durationText(lastedSeconds)}`);
  if (reason === "reminder")
    return fitted(`STILL ${word} `, where + more, summary, `, for ${durationText(lastedSeconds)}`);
  return fitted(`${word} `, where + more, summary, `, since ${clockTime(since, wallSeconds, timeZone)}`);
}

/** Only the summary is cut: the other parts say who must come, where to, and how urgent it is. */
function fitted(first: string, where: string, summary: string, last: string): string {
  const room = longestTitle - first.length - where.length - 2 - last.length;
  const cut = summary.length <= room ? summary : `${summary.slice(0, room - 1).trimEnd()}…`;
  return `${first}${where}: ${cut}${last}`;
}

/** Both ends of a long name tell nodes apart. */
function shortened(name: string): string {
  return name.length <= longestName ? name : `${name.slice(0, 13)}…${name.slice(-14)}`;
}

function opening(notification: Notification, reason: MessageReason, receiver?: string): readonly string[] {
  const { lastedSeconds, summary, nodes } = notification;
  const lasted = durationText(lastedSeconds);
  const joined = nodes - (deliveryTo(notification, receiver)?.nodes ?? nodes);
  switch (reason) {
    case "new":
      return [];
    case "again":
      return ["The alert is firing again after it was resolved."];
    case "grown":
      return [
        joined > 0
          ? `The alert now affects ${joined} more ${joined === 1 ? "node" : "nodes"}.`
          : "The severity has increased.",
      ];
    case "reminder":
      return [`This alert has been unacknowledged for ${lasted}.`];
    case "over":
      return [`Resolved: ${sentence(summary)} Duration: ${lasted}.`];
  }
}

function details({ nodes, names, evidence, action, summary }: Notification): readonly string[] {
  const more = nodes - names.length;
  const list = names.join(", ");
  return [
    // The title may have been cut.
    ...(summary.length > 40 ? [sentence(capitalized(summary))] : []),
    ...(nodes > 1
      ? [
          `${nodes.toLocaleString("en")} nodes: ${list}${more > 0 ? ` and ${more.toLocaleString("en")} more` : ""}.`,
        ]
      : []),
    ...(evidence === undefined || evidence === "" ? [] : [`Evidence: ${sentence(evidence)}`]),
    ...(action === "" ? [] : [`Recommended action: ${sentence(action)}`]),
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
function clockTime(seconds: number, now: number, timeZone: string | null): string {
  const isRecent = Math.abs(now - seconds) < 20 * 3600;
  return new Intl.DateTimeFormat("en-GB", {
    ...(timeZone === null ? {} : { timeZone }),
    ...(isRecent ? {} : { day: "numeric", month: "short" }),
    hour: "2-digit",
    minute: "2-digit",
    timeZoneName: "short",
  }).format(seconds * 1000);
}

function sentence(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
