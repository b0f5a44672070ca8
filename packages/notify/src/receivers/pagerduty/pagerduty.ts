import { createHash } from "node:crypto";
import type { Message } from "../../message.ts";
import { plainBody } from "../../message-look.ts";
import { mistakeInUrl, post } from "../../post.ts";
import { oneField, type ReceiverType } from "../../receiver.ts";

const defaultHost = "events.pagerduty.com";
const longestSummary = 1024;
const closeIt = "Resolve this incident manually: no resolved notification will be sent.";

/** PagerDuty keeps one incident for each key, wakes people again by its own rules, and closes the incident when it is told to. */
export const pagerduty: ReceiverType = {
  type: "pagerduty",
  target:
    "integration key of a PagerDuty service (Events API v2), or https://KEY@events.eu.pagerduty.com for the EU",
  example: "0123456789abcdef0123456789abcdef",
  form: oneField(
    { label: "Integration key", example: "32 alphanumeric characters" },
    {
      title: "PagerDuty",
      needs: "an integration key",
      hint: "In PagerDuty, open a service, then Integrations > Events API v2. For the EU region, enter `https://KEY@events.eu.pagerduty.com`. A test opens an incident that you must resolve in PagerDuty.",
    },
  ),
  remindSeconds: null,
  removesDoubles: true,
  gapMs: 0,
  mistakeIn: (target) => {
    if (/^\w{20,64}$/.test(target)) return null;
    if (!target.includes("://")) return "An integration key must be 32 alphanumeric characters.";
    return (
      mistakeInUrl(target) ??
      (new URL(target).username === "" ? "The URL contains no key: expected https://KEY@HOST." : null)
    );
  },
  open: (target) => {
    const url = target.includes("://") ? new URL(target) : new URL(`https://${target}@${defaultHost}`);
    const key = url.username;
    url.username = "";
    url.pathname = "/v2/enqueue";
    return {
      tell: async (message, signal) => {
        const result = await post(url.href, { body: eventOf(message, key) }, signal);
        // Only now, so that one incident is always open.
        for (const older of message.reason === "new" ? [] : message.olderKeys)
          await post(url.href, { body: resolveEvent(older, key) }, signal);
        return result;
      },
    };
  },
};

function eventOf(message: Message, key: string): object {
  const { reason, severity, title, lines, command, links, source } = message;
  if (reason === "over") return resolveEvent(source.key, key);
  return {
    routing_key: key,
    event_action: "trigger",
    dedup_key: hashed(source.key),
    payload: {
      summary: title.slice(0, longestSummary),
      source: source.node ?? source.cluster,
      severity,
      timestamp: new Date(source.since * 1000).toISOString(),
      component: source.subject,
      group: source.cluster,
      class: source.kind,
      custom_details: {
        text: plainBody({ ...message, lines: reason === "test" ? [...lines, closeIt] : lines, links: [] }),
        ...(command === null ? {} : { next_command: command }),
      },
    },
    links: links.map(({ text, url }) => ({ href: url, text })),
    client: "RingRift Health",
    ...(links[0] === undefined ? {} : { client_url: links[0].url }),
  };
}

function resolveEvent(incident: string, key: string): object {
  return { routing_key: key, event_action: "resolve", dedup_key: hashed(incident) };
}

function hashed(key: string): string {
  return createHash("sha256").update(key).digest("hex");
}
