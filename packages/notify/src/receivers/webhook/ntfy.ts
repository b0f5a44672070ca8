import type { Message } from "../../message.ts";
import { plainBody, toneOf } from "../../message-look.ts";
import { oneField, type ReceiverType } from "../../receiver.ts";
import { webhook } from "./webhook.ts";

const looks = {
  critical: { priority: 5, tags: ["rotating_light"] },
  warning: { priority: 3, tags: ["warning"] },
  good: { priority: 3, tags: ["white_check_mark"] },
  plain: { priority: 2, tags: ["information_source"] },
} as const;

export const ntfy: ReceiverType = webhook({
  type: "ntfy",
  target: "URL of an ntfy topic",
  example: "https://ntfy.sh/my-cluster-alerts",
  form: oneField(
    { label: "Topic URL", example: "https://ntfy.sh/…" },
    {
      title: "ntfy",
      needs: "a topic",
      hint: "Choose a hard-to-guess topic and subscribe to it in the ntfy app.",
    },
  ),
  body: ntfyBody,
  // A message as JSON goes to the server's root and names its topic.
  address: (target) => Object.assign(new URL(target), { pathname: "/" }).href,
  mistakeIn: (url) => (topicOf(url.href) === "" ? "The URL contains no topic." : null),
});

function ntfyBody(message: Message, target: string): unknown {
  const { title, links } = message;
  return {
    topic: topicOf(target),
    title,
    message: plainBody({ ...message, links: [] }),
    ...looks[toneOf(message)],
    ...(links[0] === undefined ? {} : { click: links[0].url }),
    actions: links.slice(0, 3).map(({ text, url }) => ({ action: "view", label: text, url })),
  };
}

function topicOf(target: string): string {
  return decodeURIComponent(new URL(target).pathname.replace(/^\/|\/$/g, ""));
}
