import type { Message } from "../../message.ts";
import { colourOf } from "../../message-look.ts";
import { oneField, type ReceiverType } from "../../receiver.ts";
import { webhook } from "./webhook.ts";

const longestDescription = 4000;

export const discord: ReceiverType = webhook({
  type: "discord",
  target: "webhook URL of a Discord channel",
  example: "https://discord.com/api/webhooks/0000/SECRET",
  form: oneField(
    { label: "Webhook URL", example: "https://discord.com/api/webhooks/…" },
    {
      title: "Discord",
      needs: "a webhook URL",
      hint: "In Discord, open the channel settings, then Integrations > Webhooks.",
    },
  ),
  gapMs: 500,
  body: discordBody,
  address: addressOf,
});

/**
 * Version 10 of the interface says in seconds how long to wait. A URL as people copy it names no version or an older one, which
 * may say it in milliseconds.
 */
function addressOf(target: string): string {
  const url = new URL(target);
  url.pathname = url.pathname.replace(/^\/api(?:\/v\d+)?\/webhooks\//, "/api/v10/webhooks/");
  return url.href;
}

function discordBody(message: Message): unknown {
  const { title, lines, command, links, source } = message;
  const text = [
    ...lines.map(escaped),
    ...(command === null ? [] : [`\`\`\`\n${command.replaceAll("```", "'''")}\n\`\`\``]),
    ...links.map((link) => `[${escaped(link.text)}](${link.url})`),
  ];
  return {
    // Shown on a locked phone; the frame below it is not.
    content: escaped(title),
    embeds: [
      {
        description: text.join("\n").slice(0, longestDescription),
        color: Number.parseInt(colourOf(message).slice(1), 16),
        footer: { text: `Cluster ${source.cluster}` },
      },
    ],
    // A name such as @everyone in a text of a node calls nobody.
    allowed_mentions: { parse: [] },
  };
}

function escaped(text: string): string {
  return text.replace(/[\\*_~`|<>[\]]|^[#-]/g, "\\$&");
}
