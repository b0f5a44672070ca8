// core: pure
import type { ReceiverRow } from "../api/receivers.ts";
import { durationText } from "./duration.ts";

/** What a receiver gets: "critical alerts, reminders every 4 h". */
export function getsText({ type, severity, remindSeconds, quiet, timeZone }: ReceiverRow): string {
  if (type === "alertmanager") return "all alerts";
  if (type === "heartbeat") return "a ping every minute";
  return [
    severity === "critical" ? "critical alerts" : "critical alerts and warnings",
    ...(quiet === null || severity === "critical"
      ? []
      : [`quiet hours ${quiet}${timeZone === null ? "" : ` ${timeZone}`}`]),
    ...(remindSeconds === null ? [] : [`reminders every ${durationText(remindSeconds)}`]),
  ].join(", ");
}
