// core: pure
import type { Alert, EventOccurrence } from "@ringrift/protocol";
import { encodeResolution } from "@ringrift/protocol/internal";
import { reopenSeconds } from "./alert-step.ts";

export function alertEvent(name: "ALERT_FIRING" | "ALERT_RESOLVED", alert: Alert): EventOccurrence {
  const { id, node, kind, subject, severity, summary, action, returns, explainedBy } = alert;
  const { resolution, resolutionReason = "", goneSeconds } = alert;
  const reason =
    name === "ALERT_RESOLVED" && resolution !== undefined
      ? encodeResolution({ resolution, resolutionReason }, (goneSeconds ?? 0) < reopenSeconds)
      : undefined;
  return {
    name,
    data: {
      alertId: id,
      ...(node === null ? {} : { nodeId: node }),
      kind,
      subject,
      severity,
      summary,
      action,
      durationSeconds: Math.round(Math.max(0, alert.ageSeconds - (alert.goneSeconds ?? 0))),
      returns,
      ...(explainedBy === null ? {} : { explainedBy }),
      ...(reason === undefined ? {} : { reason }),
    },
  };
}
