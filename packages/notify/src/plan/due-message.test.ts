import type { Alert, Notification } from "@ringrift/protocol";
import type { Delivery, GroupMember } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { alert, notification, slackRules } from "../notification.test.kit.ts";
import { dueMessage, isSameMessage, type MessageReason, type ReceiverRules } from "./due-message.ts";
import { maxNotifications } from "./grouping.ts";
import { Leader } from "./leader.test.kit.ts";
import { inferredMembers, newMember, updatedMember } from "./notification-log.ts";
import { stepNotifications } from "./step-notifications.ts";

const delivered: GroupMember = { ...newMember(alert("a")), sent: [["slack", 0]] };
const told: Delivery = { receiver: "slack", state: "told", nodes: 1, severity: "critical", at: 0 };

function group(member: Partial<GroupMember>, last: Partial<Delivery> | null, ageSeconds = 10): Notification {
  return notification({
    ageSeconds,
    members: [{ ...delivered, ...member }],
    deliveries: last ? [{ ...told, ...last }] : [],
  });
}

const late = 5 * 3600;
const loop = group({ kind: "job_crash_loop", severity: "warning", sent: [] }, null);

it.each<[string, MessageReason | null, Notification, Partial<ReceiverRules>?]>([
  ["a delivered alert", null, group({}, {})],
  ["an unconfirmed update", "reminder", group({}, { state: "updating" })],
  ["a return during the closing message", "again", group({}, { state: "ending" })],
  ["a further alert within the group interval", null, group({ sent: [] }, {})],
  ["an escalation within the group interval", "grown", group({ sent: [] }, { severity: "warning" })],
  ["a crash loop warning in a chat", "new", loop],
  ["a crash loop warning on a pager", null, loop, { pages: true }],
  [
    "an old member of an incident that the receiver has",
    null,
    group({ kind: "port_down", inhibitedFor: ["slack"] }, {}, late),
  ],
  [
    "an old member of an incident that only others have",
    "reminder",
    group({ kind: "port_down", inhibitedFor: ["mail"] }, {}, late),
  ],
  ["an old fault of a node that is down", "reminder", group({ inhibitedFor: ["slack"] }, {}, late)],
])("the message for %s is %s", (_, reason, item, rules = {}) => {
  expect(dueMessage(item, { ...slackRules, ...rules }, () => false)).toBe(reason);
});

it("does not take another leader's later update for the one in flight", () => {
  const [first, second] = [0, 60].map((at) => group({}, { state: "updating", at })) as [
    Notification,
    Notification,
  ];
  expect([first, second].map((now) => isSameMessage(now, first, "slack"))).toEqual([true, false]);
});

it.each<[string, Partial<GroupMember>, boolean, boolean]>([
  ["is unchanged", {}, false, true],
  ["escalates", { severity: "warning" }, false, false],
  ["escalates while it is muted", { severity: "warning" }, true, true],
  ["fires again", { state: "resolved" }, false, false],
])("an alert that %s keeps or loses its deliveries", (_, before, isMuted, keeps) => {
  expect(updatedMember({ ...delivered, ...before }, alert("a"), isMuted).sent).toEqual(
    keeps ? delivered.sent : [],
  );
});

it.each([
  ["told", 1],
  ["sending", 0],
] as const)("an older leader's message in state %s counts as %i deliveries", (state, count) => {
  const [member] = inferredMembers(notification({ deliveries: [{ ...told, state }] }), [alert("a")]);
  expect(member?.sent).toHaveLength(count);
});

it.each([
  ["alice", 1],
  ["bob", 2],
])("the crash loops of alice and %s form %i groups", (user, count) => {
  const leader = new Leader();
  const loopOf = (id: string, user: string): Alert =>
    alert(null, { id, user, kind: "job_crash_loop", subject: `job:slurm:${id}` });
  leader.fire(loopOf("1", "alice"), loopOf("2", user));
  leader.run(10);
  expect(leader.notifications).toHaveLength(count);
});

it.each([
  [["slack"], 1],
  [[], 0],
])("an undelivered closing message is kept only for the remaining receivers %j", (receivers, count) => {
  const leader = new Leader();
  leader.fire(alert("a"));
  leader.run(10);
  Object.assign(leader, { receivers, isReached: false });
  leader.resolve();
  leader.run(200);
  expect(leader.notifications).toHaveLength(count);
});

it("a full table drops closed notifications, never open ones", () => {
  const open = notification({ id: "open", deliveries: [told] });
  const closed = Array.from({ length: maxNotifications }, (_, id) => ({ ...open, id: `${id}` }));
  const facts = {
    alerts: [alert("a", { notification: "open" })],
    handled: () => new Set<string>(),
    receivers: ["slack"],
  };
  const { notifications, dropped } = stepNotifications([open, ...closed], facts, 1);
  expect([notifications[0]?.id, dropped]).toEqual(["open", 1]);
});
