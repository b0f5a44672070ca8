// core: pure
import type { ReceiverRow } from "@ringrift/protocol";
import { durationText } from "@ringrift/protocol/internal";

/** Whether it notifies job owners instead of operators. */
export function isOwnerReceiver({ type }: Pick<ReceiverRow, "type">): boolean {
  return type === "owner-email" || type === "owner-webhook";
}

/** What a receiver subscribes to: "critical alerts, reminders every 4 h". */
export function subscriptionText(receiver: ReceiverRow): string {
  const { type, severity, remindSeconds, quiet, timeZone, deadlineSeconds } = receiver;
  const wait =
    deadlineSeconds === undefined ? [] : [`waits up to ${durationText(deadlineSeconds)} for automation`];
  if (type === "alertmanager") return ["all alerts", ...wait].join(", ");
  if (type === "heartbeat") return "a ping every minute";
  if (isOwnerReceiver({ type })) return "job problems and failures, sent to each job's owner";
  return [
    severity === "critical" ? "critical alerts" : "critical alerts and warnings",
    ...wait,
    ...(quiet === null || severity === "critical"
      ? []
      : [`quiet hours ${quiet}${timeZone === null ? "" : ` ${timeZone}`}`]),
    ...(remindSeconds === null ? [] : [`reminders every ${durationText(remindSeconds)}`]),
  ].join(", ");
}
