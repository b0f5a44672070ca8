import type { Alert, Notification } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { composeMessage, type Message } from "../message.ts";
import { alert, context, notification, slackRules } from "../notification.test.kit.ts";
import { dueMessage, withBegun, withDelivered } from "./due-message.ts";
import { withIncident } from "./incident-names.ts";
import { stepNotifications } from "./step-notifications.ts";

/** A leader that tells one receiver of its alerts, and what it says. */
class Leader {
  alerts: readonly Alert[] = [];
  notifications: readonly Notification[] = [];
  readonly messages: Message[] = [];

  step(seconds: number, change: (alert: Alert) => Partial<Alert> = () => ({})): void {
    const alerts = this.alerts.map((item) => ({
      ...item,
      ageSeconds: item.ageSeconds + seconds,
      ...change(item),
    }));
    const facts = { alerts, handled: () => new Set<string>(), receivers: [slackRules.name] };
    const { notifications, alerts: linked } = stepNotifications(this.notifications, facts, seconds);
    this.alerts = linked;
    this.notifications = notifications.map((item) => {
      const reason = dueMessage(item, slackRules, () => false);
      if (reason === null) return item;
      const begun = withBegun(withIncident(item, notifications), slackRules.name, reason);
      this.messages.push(composeMessage(begun, reason, { ...context, receiver: slackRules.name }));
      return withDelivered(begun, slackRules.name, reason);
    });
  }

  resolve(): void {
    this.step(300, () => ({ state: "resolved", goneSeconds: 200 }));
  }
}

const slowed = alert("gpu-03", { id: "a1", kind: "gpu_slowed", subject: "gpu:1", severity: "warning" });
const memory = alert("gpu-03", { id: "a2", kind: "memory_low", subject: "node", severity: "warning" });

function memoryIsCritical({ id }: Alert): Partial<Alert> {
  return id === "a2" ? { severity: "critical" } : {};
}

describe("an incident", () => {
  it("has one key from its first message to its last, also when another alert has become the worst", () => {
    const leader = new Leader();
    leader.alerts = [slowed, memory];
    leader.step(0);
    leader.step(31);
    leader.step(1, ({ id }) => (id === "a1" ? { state: "resolved", goneSeconds: 0 } : {}));
    leader.step(30, memoryIsCritical);
    leader.resolve();
    expect(leader.messages.map(({ reason, source }) => `${reason} ${source.kind} ${source.key}`)).toEqual([
      "new gpu_slowed prod-h100 gpu-03 gpu_slowed gpu:1",
      "grown memory_low prod-h100 gpu-03 gpu_slowed gpu:1",
      "over memory_low prod-h100 gpu-03 gpu_slowed gpu:1",
    ]);
  });

  it("of an alert that has left its group is opened and closed separately", () => {
    const leader = new Leader();
    leader.alerts = [memory, slowed];
    leader.step(0);
    leader.step(31);
    leader.step(30, memoryIsCritical);
    leader.step(1);
    leader.resolve();
    const incidents = [...Map.groupBy(leader.messages, ({ source }) => source.key).values()];
    expect(incidents.map((messages) => messages.map(({ id, severity }) => `${id} ${severity}`))).toEqual([
      [expect.stringMatching(/^a2-new-\w+ warning$/), "a2-over-2 warning"],
      ["a2-split-new critical", "a2-split-over-2 critical"],
    ]);
  });

  it("is closed with each key that an older server gave it", () => {
    const leader = new Leader();
    leader.alerts = [slowed, memory].map((item) => ({
      ...item,
      notification: "a1",
      ...memoryIsCritical(item),
    }));
    const { kind, subject, severity } = { ...memory, ...memoryIsCritical(memory) };
    const delivery = { receiver: "slack", state: "told", nodes: 1, severity: "critical", at: 40 } as const;
    leader.notifications = [notification({ id: "a1", kind, subject, severity, deliveries: [delivery] })];
    leader.step(1);
    leader.resolve();
    expect(leader.messages).toMatchObject([
      {
        reason: "over",
        source: { key: "prod-h100 gpu-03 memory_low node" },
        olderKeys: ["prod-h100 gpu-03 gpu_slowed gpu:1"],
      },
    ]);
  });

  it("has a key of its own when its alert is back while an older incident with that name goes on", () => {
    const first = withIncident(notification(), []);
    const second = withIncident(notification({ id: "b1" }), [first]);
    expect(second.incidents).not.toEqual(first.incidents);
    expect(withIncident(second, []).incidents).toEqual(second.incidents);
    const other = withIncident(notification({ id: "c1", kind: "gpu_slowed", subject: "gpu:1" }), [first]);
    expect(other.incidents).toEqual(["gpu-03 gpu_slowed gpu:1"]);
  });
});

describe("the id of a message", () => {
  it("is another one for each message of a fault that comes and goes", () => {
    const leader = new Leader();
    leader.alerts = [slowed];
    leader.step(0);
    leader.step(31);
    leader.resolve();
    leader.step(100, () => ({ state: "firing", goneSeconds: null }));
    leader.resolve();
    expect(leader.messages.map(({ reason }) => reason)).toEqual(["new", "over", "again", "over"]);
    expect(new Set(leader.messages.map(({ id }) => id))).toHaveLength(4);
    expect(new Set(leader.messages.map(({ thread }) => thread))).toHaveLength(1);
  });

  it("stays when the message is sent again, later and by another leader", () => {
    const idsOf = (item: Notification): string => {
      const reason = dueMessage(item, slackRules, () => false);
      return reason === null ? "" : composeMessage(item, reason, { ...context, receiver: "slack" }).id;
    };
    const told = withDelivered(notification(), "slack", "new");
    for (const [item, reason] of [
      [notification(), "new"],
      [withDelivered(told, "slack", "over"), "again"],
      [{ ...told, severity: "critical", nodes: 9, ageSeconds: 400 }, "grown"],
      [{ ...told, ageSeconds: 20_000 }, "reminder"],
      [{ ...told, isOver: true }, "over"],
    ] as const) {
      const begun = withBegun(item, "slack", reason);
      const id = idsOf(item);
      expect(id).toContain(reason);
      expect(idsOf({ ...begun, ageSeconds: begun.ageSeconds + 1000, lastedSeconds: 9000 })).toBe(id);
    }
  });

  it("is another one when the repeat says more than the first try", () => {
    const begun = withBegun(notification({ severity: "warning" }), "slack", "new");
    const [first, worse] = [begun, { ...begun, severity: "critical" as const }].map(
      (item) => composeMessage(item, "new", { ...context, receiver: "slack" }).id,
    );
    expect(worse).not.toBe(first);
  });
});
