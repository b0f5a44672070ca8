import type { Message } from "../../message.ts";
import { oneField, type ReceiverType } from "../../receiver.ts";
import { webhook } from "./webhook.ts";

/** A program of your own gets every message as CloudEvents 1.0 JSON. */
export const cloudEvents: ReceiverType = webhook({
  type: "webhook",
  target: "URL of an endpoint that accepts CloudEvents",
  example: "https://example.org/gpu-alerts",
  form: oneField(
    { label: "URL", example: "https://…" },
    { title: "Webhook", needs: "a URL", hint: "Your endpoint receives CloudEvents 1.0 as JSON." },
  ),
  contentType: "application/cloudevents+json",
  body: cloudEventBody,
});

export const ownerWebhook: ReceiverType = {
  ...cloudEvents,
  type: "owner-webhook",
  example: "https://example.org/job-events",
  form: oneField(
    { label: "URL", example: "https://…" },
    {
      title: "Job owners by webhook",
      needs: "a URL",
      hint: "Your endpoint receives CloudEvents 1.0 as JSON, and forwards each one to the user in `data.user`.",
      keepsList: true,
    },
  ),
  remindSeconds: null,
};

function cloudEventBody(message: Message): unknown {
  const { id, reason, severity, title, lines, command, links, source, alerts, truncatedAlerts, events } =
    message;
  const { cluster, lastedSeconds, since } = source;
  return {
    specversion: "1.0",
    id,
    source: `/ringrift/${encodeURIComponent(cluster)}`,
    type: `io.ringrift.health.notification.${events ? "owner" : reason}`,
    subject: (events ? source.user : source.node) ?? "cluster",
    time: new Date((since + lastedSeconds) * 1000).toISOString(),
    datacontenttype: "application/json",
    data: { reason, severity, title, lines, command, links, ...source, alerts, truncatedAlerts, events },
  };
}
