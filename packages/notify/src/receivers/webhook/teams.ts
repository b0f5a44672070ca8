import type { Message } from "../../message.ts";
import { type MessageTone, toneOf } from "../../message-look.ts";
import { oneField, type ReceiverType } from "../../receiver.ts";
import { webhook } from "./webhook.ts";

const colours: Readonly<Record<MessageTone, string>> = {
  critical: "Attention",
  warning: "Warning",
  good: "Good",
  plain: "Default",
};

export const teams: ReceiverType = webhook({
  type: "teams",
  target: "URL of a Teams workflow with a webhook trigger",
  example:
    "https://default0000.00.environment.api.powerplatform.com/powerautomate/automations/direct/workflows/SECRET",
  form: oneField(
    { label: "Workflow URL", example: "https://…" },
    {
      title: "Teams",
      needs: "a workflow URL",
      hint: "In Teams, open Workflows and create a workflow that is triggered by a webhook request.",
    },
  ),
  gapMs: 1000,
  body: teamsBody,
});

/** An adaptive card: the form that Teams workflows post as it is. */
function teamsBody(message: Message): unknown {
  const { title, lines, command, links, source } = message;
  const block = (text: string, more: object = {}): unknown => ({
    type: "TextBlock",
    text,
    wrap: true,
    ...more,
  });
  return {
    type: "message",
    summary: title,
    attachments: [
      {
        contentType: "application/vnd.microsoft.card.adaptive",
        content: {
          $schema: "http://adaptivecards.io/schemas/adaptive-card.json",
          type: "AdaptiveCard",
          version: "1.4",
          msteams: { width: "Full" },
          body: [
            block(escaped(title), { weight: "Bolder", color: colours[toneOf(message)] }),
            ...lines.map((line) => block(escaped(line), { spacing: "Small" })),
            ...(command === null ? [] : [block(escaped(command), { fontType: "Monospace" })]),
            block(`Cluster ${escaped(source.cluster)}`, { isSubtle: true, size: "Small" }),
          ],
          actions: links.map(({ text, url }) => ({ type: "Action.OpenUrl", title: text, url })),
        },
      },
    ],
  };
}

/** Cards read Markdown. */
function escaped(text: string): string {
  return text.replace(/[\\*_[\]`]/g, "\\$&");
}
