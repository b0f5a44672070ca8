import type { Message } from "../../message.ts";
import { colourOf } from "../../message-look.ts";
import { oneField, type ReceiverType } from "../../receiver.ts";
import { webhook } from "./webhook.ts";

/** Slack takes about one message a second; a section has at most 3,000 characters. */
const gapMs = 1100;
const longestSection = 2900;

export const slack: ReceiverType = webhook({
  type: "slack",
  target: "URL of a Slack incoming webhook",
  example: "https://hooks.slack.com/services/T0000/B0000/SECRET",
  form: oneField(
    { label: "Webhook URL", example: "https://hooks.slack.com/services/…" },
    {
      title: "Slack",
      needs: "a webhook URL",
      hint: "In Slack, open Apps > Incoming Webhooks and add a webhook to a channel.",
    },
  ),
  gapMs,
  body: slackBody,
});

/** A title that notifications show, and a coloured bar with the rest. */
function slackBody(message: Message): unknown {
  const { title, lines, command, links, source } = message;
  const text = [...lines.map(linked), ...(command === null ? [] : [`\`\`\`${escaped(command)}\`\`\``])];
  const footer = [
    ...links.map((link) => `<${escaped(link.url)}|${escaped(link.text)}>`),
    `Cluster ${escaped(source.cluster)}`,
  ];
  return {
    text: escaped(title),
    mrkdwn: false,
    parse: "none",
    attachments: [
      {
        color: colourOf(message),
        fallback: escaped(title),
        blocks: [
          ...(text.length === 0 ? [] : [section(text.join("\n").slice(0, longestSection))]),
          { type: "context", elements: [markup(footer.join("  ·  "))] },
        ],
      },
    ],
  };
}

function section(text: string): unknown {
  return { type: "section", text: markup(text) };
}

/** Without `verbatim`, Slack turns domain names, channel names and mentions into links. */
function markup(text: string): unknown {
  return { type: "mrkdwn", text, verbatim: true };
}

/** URLs from users are already defanged, so those that remain are the operator's. Commands stay as they are. */
function linked(line: string): string {
  return escaped(line).replace(/`[^`]*`|(https?:\/\/[^\s|`]*[\w/])/g, (match, url) =>
    url ? `<${url}>` : match,
  );
}

/** These three letters begin links and mentions. */
function escaped(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}
