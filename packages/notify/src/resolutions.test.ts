import { setImmediate as settle } from "node:timers/promises";
import { createFault } from "@ringrift/protocol";
import type { Delivery, GroupMember } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { composeMessage, type Message } from "./message.ts";
import { MessageSender, type Outbox } from "./message-sender.ts";
import { context, notification, slackRules } from "./notification.test.kit.ts";
import { listedMembers } from "./plan/due-message.ts";
import { newMember } from "./plan/notification-log.ts";
import { slack } from "./receivers/webhook/slack.ts";

it("a resolution includes the alerts that were acknowledged after they were sent", () => {
  const member = (id: string, more: Partial<GroupMember>): GroupMember => ({
    ...newMember({ ...createFault("gpu_lost", "gpu:0", "GPU 0 is lost"), id, node: id }),
    state: "resolved",
    ...more,
  });
  const members = [
    member("open", { sent: [["slack", 1]] }),
    member("acknowledged", { sent: [["slack", 1]], isMuted: true }),
    member("never-sent", { isMuted: true }),
  ];
  const listed = listedMembers(notification({ isOver: true, members }), "slack", "over");
  expect(listed.map(({ id }) => id)).toEqual(["open", "acknowledged"]);
});

it("a server that reported a missing leader resolves it, even if others now precede it", async () => {
  const deliveries: Delivery[] = [
    { receiver: "slack", state: "told", nodes: 1, severity: "critical", at: 0 },
  ];
  const outbox: Outbox = {
    notifications: () => [notification({ isOver: true, deliveries })],
    isHandled: () => false,
    change: () => undefined,
    isShared: async () => true,
    earlierSenders: 2,
    compose: (each, reason) => composeMessage(each, reason, context),
  };
  const sent: string[] = [];
  const tell = async ({ reason }: Message): Promise<string> => String(sent.push(reason));
  new MessageSender(
    slack,
    { tell },
    () => 0,
    () => undefined,
  ).run([outbox], slackRules);
  await settle();
  expect(sent).toEqual(["over"]);
});
