import type { Alert } from "@ringrift/protocol";
import { notificationSchema } from "@ringrift/protocol/internal";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { composeMessage } from "../message.ts";
import { alert, context, notification, slackRules } from "../notification.test.kit.ts";
import { dueMessage, withDelivered } from "./due-message.ts";
import { maxMembers } from "./grouping.ts";
import { Leader } from "./leader.test.kit.ts";
import { newMember } from "./notification-log.ts";

const lost = (node: string, gpu = 5): Alert =>
  alert(node, { id: node, subject: `gpu:${gpu}`, summary: `GPU ${gpu} is lost`, evidence: `bus ${gpu}` });
const disk = alert("a", { id: "disk", kind: "disk_full", summary: "/ is full", action: "Free space." });

function notified(...alerts: Alert[]): Leader {
  const leader = new Leader();
  leader.fire(...alerts);
  leader.run(10);
  return leader;
}

describe("an update", () => {
  it("gives each node its own component", () => {
    const leader = notified(lost("a"));
    leader.fire(lost("b", 2));
    leader.run(60);
    expect(leader.sent[1]?.title).toBe("CRITICAL b: GPU 2 is lost, +1 node, since 02:14 UTC");
    expect(leader.sent[1]?.lines.slice(1, 4)).toEqual([
      "b: GPU 2 is lost.",
      "a: GPU 5 is lost.",
      "Evidence for b: bus 2.",
    ]);
  });

  it("reports a second fault of a node with its own action", () => {
    const leader = notified(lost("a"));
    leader.fire(disk);
    leader.run(60);
    expect(leader.sent[1]?.lines).toContain("Recommended action: Free space.");
  });

  it("reports a further GPU once", () => {
    const leader = notified(lost("a"));
    leader.change("a", { parts: 2, summary: "2 of 8 GPUs are lost" });
    leader.run(400);
    expect(leader.messages.slice(1)).toEqual(["62 grown critical a 1"]);
    expect(leader.sent[1]?.title).toContain("2 of 8 GPUs");
  });

  it.each([[[lost("a"), lost("b")]], [[{ ...lost("a"), parts: 2 }]]])(
    "follows a change during a delivery, with another ID: %#",
    (alerts) => {
      const said = notification({ id: "a", members: [newMember(lost("a"))] });
      const changed = { ...said, members: alerts.map(newMember) };
      const delivered = withDelivered(changed, "slack", "new", said);
      expect(dueMessage({ ...delivered, ageSeconds: 70 }, slackRules, () => false)).toBe("grown");
      expect(composeMessage(changed, "new", context).id).not.toBe(composeMessage(said, "new", context).id);
    },
  );
});

it.each([
  ["a", ["new b", "grown a,b"]],
  ["ab", ["new a,b"]],
])("alerts %s, silenced during a receiver outage, wait for the end of the silence", (ids, expected) => {
  const leader = new Leader();
  leader.isReached = false;
  leader.fire(lost("a"), lost("b"));
  leader.run(10);
  leader.handled = new Set(ids);
  leader.isReached = true;
  leader.run(100);
  expect(leader.listed()).toEqual(expected.slice(0, -1));
  leader.handled = new Set();
  leader.run(1);
  expect(leader.listed()).toEqual(expected);
});

describe("a resolved notification", () => {
  it("gives each alert's resolution after the alerts have expired", () => {
    const leader = notified(lost("a"), lost("b"));
    leader.isReached = false;
    leader.resolve();
    leader.change("a", { resolution: "recovered" });
    leader.change("b", { resolution: "removed", resolutionReason: "The node was retired." });
    leader.run(700);
    leader.isReached = true;
    leader.run(1);
    expect(leader.sent[1]?.title).toContain("1 removed");
    expect(leader.sent[1]?.lines.slice(1)).toEqual([
      "b: GPU 5 is lost. Removed: The node was retired.",
      "a: GPU 5 is lost. Recovered.",
    ]);
  });

  it("claims no recovery for an alert that vanished, and leaves its duplicate's incident open", () => {
    const leader = notified(lost("a"));
    leader.notifications = leader.notifications.flatMap((item) => [item, { ...item, id: "duplicate" }]);
    leader.run(1);
    const [opened, closed] = leader.sent;
    expect(leader.listed()).toEqual(["new a", "over a"]);
    expect(closed?.alerts?.[0]?.resolution).toBeUndefined();
    expect(closed?.source.key).not.toBe(opened?.source.key);
  });
});

it("bounds the log and the payload of a large group, and counts the rest", () => {
  const leader = new Leader();
  leader.fire(...Array.from({ length: maxMembers + 1 }, (_, index) => lost(`n${index}`, index)));
  for (const seconds of [0, 30]) leader.step(seconds);
  leader.resolve();
  leader.step(700);
  expect(leader.sent.map(({ alerts, truncatedAlerts }) => `${alerts?.length}+${truncatedAlerts}`)).toEqual([
    "100+2400",
    "1+0",
    "100+2400",
    "1+0",
  ]);
  expect(leader.sent[0]?.lines.join().length).toBeLessThan(2000);
  expect(leader.notifications[0]?.members).toHaveLength(100);
});

it.each([
  ["repeats nothing", [], ["new a,b"]],
  ["delivers a waiting node", [lost("c")], ["new a,b", "grown b,c,a"]],
  ["delivers a waiting second fault", [disk], ["new a,b", "grown b,disk,a"]],
])("a leader that takes over from a version without the log %s", (_, later, expected) => {
  const leader = notified(lost("a"), lost("b"));
  leader.fire(...later);
  leader.run(1);
  leader.notifications = leader.notifications.map(({ members, ...rest }) => rest);
  leader.run(400);
  expect(leader.listed()).toEqual(expected);
});

it("delivers every active critical alert within the group interval, and announces no silenced one", async () => {
  const change = fc.record({
    node: fc.constantFrom(..."ab"),
    kind: fc.constantFrom("port_down", "disk_full"),
    to: fc.constantFrom("warning", "critical", "critical", "resolved", "mute", "unmute"),
    seconds: fc.constantFrom(0, 1, 20, 130),
    isReached: fc.boolean(),
  });
  const property = fc.property(fc.array(change, { minLength: 10, maxLength: 25 }), (changes) => {
    const leader = new Leader();
    const muted = new Set<string>();
    const delivered = new Set<string>();
    leader.handled = muted;
    leader.onDelivery = ({ members = [] }) => {
      for (const { id, severity } of members.filter(({ state }) => state === "firing")) {
        expect(muted).not.toContain(id);
        if (severity === "critical") delivered.add(id);
      }
    };
    const firing = () => leader.alerts.filter(({ state }) => state === "firing");
    for (const [index, { node, kind, to, seconds, isReached }] of changes.entries()) {
      const id = firing().find((each) => each.node === node && each.kind === kind)?.id ?? "";
      if (to === "mute") muted.add(id);
      else if (to === "unmute") muted.clear();
      else if (to === "resolved") leader.resolve((each) => each.id === id);
      else if (id === "") leader.fire(alert(node, { id: `${index}`, kind, severity: to }));
      else leader.change(id, { severity: to });
      leader.isReached = isReached;
      leader.step(seconds);
      leader.notifications = leader.notifications.map((item) => notificationSchema.parse(item));
    }
    leader.isReached = true;
    leader.step(60);
    expect(
      firing().filter(({ id, severity }) => severity === "critical" && !muted.has(id) && !delivered.has(id)),
    ).toEqual([]);
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
