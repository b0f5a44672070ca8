import type { ReceiverType } from "../receiver.ts";
import { alertmanager } from "./alertmanager/alertmanager.ts";
import { email } from "./email/email.ts";
import { ownerEmail } from "./email/owner-email.ts";
import { heartbeat } from "./heartbeat/heartbeat.ts";
import { pagerduty } from "./pagerduty/pagerduty.ts";
import { cloudEvents, ownerWebhook } from "./webhook/cloudevents.ts";
import { discord } from "./webhook/discord.ts";
import { ntfy } from "./webhook/ntfy.ts";
import { slack } from "./webhook/slack.ts";
import { teams } from "./webhook/teams.ts";

/** Every way to reach people. */
export const receiverTypes: readonly ReceiverType[] = [
  slack,
  email,
  pagerduty,
  teams,
  discord,
  ntfy,
  cloudEvents,
  alertmanager,
  heartbeat,
  ownerEmail,
  ownerWebhook,
];

export function receiverType(name: string): ReceiverType | undefined {
  return receiverTypes.find(({ type }) => type === name);
}
