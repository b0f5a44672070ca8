// core: pure
import { hasUnrecoveredJob } from "./closing-title.ts";
import type { Message } from "./message.ts";
import { splitSuffix } from "./plan/grouping.ts";

/** How urgent a message looks, the same with every receiver that has colours. */
export type MessageTone = "critical" | "warning" | "good" | "plain";

export function toneOf({
  reason,
  severity,
  alerts = [],
}: Pick<Message, "reason" | "severity" | "alerts">): MessageTone {
  if (reason === "over") return hasUnrecoveredJob(alerts) ? "plain" : "good";
  return severity === "info" ? "plain" : severity;
}

const colours: Readonly<Record<MessageTone, string>> = {
  critical: "#c62828",
  warning: "#e08600",
  good: "#2e7d32",
  plain: "#607d8b",
};

/** As `#rrggbb`. */
export function colourOf(message: Message): string {
  return colours[toneOf(message)];
}

/** The message without its title as plain text. */
export function plainBody({ lines, command, links, source, events }: Message): string {
  return [
    ...lines,
    ...(command === null ? [] : [`Next command:\n  ${command}`]),
    ...links.map(({ text, url }) => `${text}: ${url}`),
    events
      ? `Cluster ${source.cluster}, jobs of ${source.user}`
      : `Cluster ${source.cluster}, alert ${source.id.replace(splitSuffix, "")}`,
  ].join("\n");
}
