// core: pure
import type { Alert, Notification } from "@ringrift/protocol";
import { adviceFields } from "./advice-fields.ts";
import { listedMembers, type MessageReason } from "./due-message.ts";
import { isHang } from "./hang-groups.ts";
import { incidentName } from "./incident-names.ts";
import { nodesOf, rankOf, wasSent } from "./notification-log.ts";
import { maxNames } from "./update-group.ts";

/**
 * A notification reduced to the alerts of one message. Those that are new to the receiver come first and provide the text.
 *
 * @param alerts Provide the evidence and action, which the log does not store.
 */
export function messageContent(
  notification: Notification,
  receiver: string,
  reason: MessageReason,
  alerts: readonly Alert[],
): Notification {
  if (!notification.members?.length) return notification;
  const described = incidentName(notification);
  const members = listedMembers(notification, receiver, reason).toSorted(
    (a, b) =>
      (reason === "grown" ? Number(wasSent(a, receiver)) - Number(wasSent(b, receiver)) : 0) ||
      rankOf(b) - rankOf(a) ||
      Number(incidentName(b) === described) - Number(incidentName(a) === described),
  );
  const [first] = members;
  if (first === undefined) return notification;
  const nodes = nodesOf(members);
  const content = { ...notification, members, nodes: nodes.length, names: nodes.slice(0, maxNames).sort() };
  // The text of a hang group covers its jobs and their cause.
  const isOfHangs = members.some(isHang) && (isHang(first) || first.kind === notification.kind);
  if ((isOfHangs ? members : [first]).some((member) => incidentName(member) === described)) return content;
  const { node, kind, subject, summary } = first;
  const alert = alerts.find(({ id }) => id === first.id);
  return {
    ...content,
    node,
    kind,
    subject,
    summary,
    ...adviceFields(alert ?? { action: "" }),
    evidence: alert?.evidence,
  };
}
