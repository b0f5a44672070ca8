import type { Alert, Notification } from "@ringrift/protocol";
import { composeMessage, type Message } from "../message.ts";
import { context, slackRules } from "../notification.test.kit.ts";
import {
  dueMessage,
  type MessageReason,
  type ReceiverRules,
  withBegun,
  withDelivered,
} from "./due-message.ts";
import { messageContent } from "./message-content.ts";
import type { PeerNode } from "./spreading-faults.ts";
import { stepNotifications } from "./step-notifications.ts";

/** A leader in virtual time, with a receiver that responds at once. */
export class Leader {
  alerts: Alert[] = [];
  notifications: readonly Notification[] = [];
  readonly messages: string[] = [];
  readonly #contents: [Notification, MessageReason][] = [];
  receivers = ["slack"];
  nodes: readonly PeerNode[] = [];
  sharesCause = false;
  second = 0;
  dropped = 0;
  handled: ReadonlySet<string> = new Set();
  rules: ReceiverRules = slackRules;
  isReached = true;
  onDelivery: (notification: Notification, firing: readonly Alert[]) => void = () => undefined;

  run(seconds: number, change: (second: number) => void = () => undefined): void {
    for (let passed = 0; passed < seconds; passed += 1) {
      change(passed);
      this.step(1);
    }
  }

  fire(...alerts: Alert[]): void {
    this.alerts.push(...alerts);
  }

  resolve(isIt: (alert: Alert) => boolean = () => true): void {
    this.alerts = this.alerts.map((item) =>
      isIt(item) ? { ...item, state: "resolved", goneSeconds: 0 } : item,
    );
  }

  setSeverity(node: string, severity: Alert["severity"]): void {
    this.alerts = this.alerts.map((item) => (item.node === node ? { ...item, severity } : item));
  }

  change(id: string, fields: Partial<Alert>): void {
    this.alerts = this.alerts.map((item) => (item.id === id ? { ...item, ...fields } : item));
  }

  get sent(): readonly Message[] {
    return this.#contents.map((content) => composeMessage(...content, { ...context, receiver: "slack" }));
  }

  /** The reason and alert IDs of each message. */
  listed(): readonly string[] {
    return this.sent.map(({ reason, alerts = [] }) => `${reason} ${alerts.map(({ id }) => id).join()}`);
  }

  step(seconds: number): void {
    this.second += seconds;
    const older = this.alerts.map((item) => ({
      ...item,
      ageSeconds: item.ageSeconds + seconds,
      goneSeconds: item.goneSeconds === null ? null : item.goneSeconds + seconds,
    }));
    const kept = older.filter(({ goneSeconds }) => (goneSeconds ?? 0) < 600);
    const facts = {
      alerts: kept,
      handled: () => this.handled,
      receivers: this.receivers,
      nodes: this.nodes,
      sharesCause: () => this.sharesCause,
    };
    const step = stepNotifications(this.notifications, facts, seconds);
    this.dropped += step.dropped;
    this.alerts = [...step.alerts];
    this.notifications = step.notifications.map((item) => this.#send(item));
  }

  #send(item: Notification): Notification {
    const own = this.alerts.filter(
      ({ notification, state }) => notification === item.id && state === "firing",
    );
    const isHandled = own.every(({ id }) => this.handled.has(id));
    const reason = dueMessage(item, this.rules, () => isHandled);
    if (reason === null) return item;
    const begun = withBegun(item, "slack", reason);
    if (!this.isReached) return begun;
    const content = messageContent(begun, "slack", reason, this.alerts);
    this.messages.push(`${this.second} ${reason} ${content.severity} ${content.node} ${content.nodes}`);
    this.#contents.push([content, reason]);
    this.onDelivery(content, own);
    return withDelivered(begun, "slack", reason);
  }
}
