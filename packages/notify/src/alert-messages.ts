import { setTimeout as sleep } from "node:timers/promises";
import { isOwnerReceiver } from "@ringrift/presentation/internal";
import {
  type Alert,
  createFault,
  faultCatalog,
  HealthCheckBase,
  HealthCheckResult,
  type Notification,
  type OpenFault,
  type ReceiverRow,
  type ReceiverSettings,
  type ReceiverTest,
  type Shape,
} from "@ringrift/protocol";
import { advise, notificationSchema, remedyOf, remedyText } from "@ringrift/protocol/internal";
import { z } from "zod";
import { composeMessage, type Message, type MessageContext, testMessage } from "./message.ts";
import type { Outbox } from "./message-sender.ts";
import { Notifier, type Outgoing, type ReceiverState } from "./notifier.ts";
import type { OwnerStore } from "./owners/owner-sender.ts";
import type { MessageReason } from "./plan/due-message.ts";
import { messageContent } from "./plan/message-content.ts";
import { isWithheld } from "./plan/notification-log.ts";
import { stepOutage } from "./plan/outage.ts";
import { withEscalation, withheldAlerts } from "./plan/withholding.ts";
import type { AlertList, ListedAlert, ReceiverType } from "./receiver.ts";
import { ReceiverNews } from "./receiver-news.ts";
import { hiddenTarget, titleOf } from "./settings.ts";

/** Another server has what was sent to it within this time, even if this one is killed. */
const shareMs = 150;
const failingSeconds = 60;

/** The alerts as this server knows them, and where it notes the messages that it sent. */
export interface AlertSource {
  notifications(): readonly Notification[];
  changeNotification(id: string, next: (notification: Notification) => Notification): void;
  /** Whether operators take care of all its open alerts, or none is open. */
  isHandled(notification: Notification): boolean;
  adviseOn(notification: Notification): Pick<MessageContext, "effects" | "action" | "command">;
  /** @internal */
  closingLines?(notification: Notification): readonly string[];
  /** @internal */
  offlineNodes?(notification: Notification): readonly string[];
  /** @internal */
  currentActions?(): (alert: ListedAlert) => string;
  /** The alerts with messages to people, and those that ended in the last minutes. */
  notifiedAlerts(): readonly Alert[];
  /** The leader's last decision; null without one. */
  leaderView(): { readonly faults: readonly OpenFault[] } | null;
}

/** What this server knows of the others. */
export interface ServerFacts {
  readonly isLeader: boolean;
  readonly leaderId: string | null;
  /** It stood still, and has not heard the others since. They may have sent what is due here. */
  readonly isWaking?: boolean;
  /** It is not in the list of servers, or differs from the others. They may have a leader that it does not see. */
  readonly isExcluded?: boolean;
  /** Texts for the `no_leader` notification. */
  readonly outage?: {
    readonly summary?: string;
    readonly action: string;
    readonly evidence: string;
    readonly endsEpoch?: boolean;
  };
  /**
   * The other servers that would send that notification. If given, only the first by name sends it.
   * Otherwise the network is suspect, and a second server repeats it.
   */
  readonly outageSenders?: readonly string[];
  /** Of the newest leader, as `generation.term`. */
  readonly epoch?: string;
  /** Servers and agents, with this server. */
  readonly members: readonly { readonly id: string; readonly role: string; readonly link: string }[];
}

export interface AlertMessagesOptions {
  readonly cluster: string;
  readonly nodeId: string;
  readonly servers: () => ServerFacts;
  readonly alerts: () => AlertSource;
  /** Who gets messages; the same list as before while nothing has changed. */
  readonly receivers: () => readonly ReceiverSettings[];
  /** Where people open the page; null where only this host can. */
  readonly pageUrl: string | null;
  readonly nowSeconds: () => number;
  readonly wallSeconds: () => number;
  /** Keeps over a restart that people know of the missing leader. */
  readonly file: {
    load(onLateLoad?: (saved: SavedOutage) => void): SavedOutage | null;
    save(outage: SavedOutage): void;
  };
  /** @internal */
  readonly owners?: OwnerStore;
  /** For tests in virtual time. */
  readonly wait?: (milliseconds: number) => Promise<void>;
  /** Finds the way to a type of receiver; those of this package unless given. */
  readonly typeOf?: (type: string) => ReceiverType | undefined;
}

export const savedOutageSchema = z.object({ outage: notificationSchema.nullable() });
export interface SavedOutage extends Shape<typeof savedOutageSchema> {}

/** Of the fault of a receiver that takes no messages. */
function subjectOf(receiver: string): string {
  return `receiver:${receiver}`;
}

function stoppedHeartbeat(unreached: readonly string[]): Pick<ReceiverRow, "state" | "answer" | "advice"> {
  return {
    state: "fails",
    answer: `Stopped, because critical notifications to ${unreached.join(", ")} have been failing for 10 minutes`,
    advice: "The heartbeat resumes when they are delivered.",
  };
}

/** Tells people of alerts: the leader of all, and every server that there is no leader. */
export class AlertMessages extends HealthCheckBase {
  readonly #options: AlertMessagesOptions;
  readonly #notifier: Notifier;
  readonly #news = new ReceiverNews();
  #outage: Notification | null;
  #settings: readonly ReceiverSettings[] = [];
  #settingsAt = 0;
  #leaderSeenAt: number;
  #epoch: string | undefined;
  #steppedAt: number;
  /** Whether the current outage has had a cause that one server reports alone. */
  #hasOneSender = false;

  constructor(options: AlertMessagesOptions) {
    super();
    this.#options = options;
    this.#notifier = new Notifier(
      () => options.nowSeconds() * 1000,
      options.typeOf,
      (error) => (error === null ? this.recordSuccess() : this.recordError(error)),
    );
    const saved = options.file.load(({ outage }) => {
      if (!this.#outage?.deliveries.length && outage?.isOver === false) this.#outage = outage;
      options.file.save({ outage: this.#outage });
    });
    this.#outage = saved?.outage ?? null;
    this.#leaderSeenAt = options.nowSeconds();
    this.#steppedAt = options.nowSeconds();
  }

  /** @internal Whether a notification is waiting for a receiver's response. */
  get isSending(): boolean {
    return this.#notifier.isSending;
  }

  /** With its secrets; undefined for a receiver that there is not. */
  settingsOf(name: string): ReceiverSettings | undefined {
    return this.#options.receivers().find((each) => each.name === name);
  }

  /** Names of those who get messages. */
  readonly receivers = (): readonly string[] => {
    // Also before the first message, which otherwise would have no receiver.
    this.#renewReceivers();
    return this.#notifier.receivers;
  };

  /** @internal The names of the receivers that get only what no Alertmanager accepts. */
  standbys(): readonly string[] {
    this.#renewReceivers();
    return this.#notifier.standbys;
  }

  #renewReceivers(): void {
    const settings = this.#options.receivers();
    if (settings === this.#settings) return;
    this.#settings = settings;
    this.#settingsAt = this.#options.nowSeconds();
    this.#notifier.setReceivers(settings);
    this.#news.setReceivers(settings, this.#settingsAt);
  }

  /** Sends what is due. Call it after each decision. */
  run(): void {
    this.#listen();
    const servers = this.#options.servers();
    if (servers.isWaking === true || servers.isExcluded === true) {
      // That it saw no leader meanwhile does not mean that there was none.
      if (this.#outage?.isOver !== false) this.#leaderSeenAt = this.#options.nowSeconds();
      return;
    }
    this.#stepOutage(servers);
    this.#notifier.run(this.#outgoing(servers));
  }

  /** Receivers for which a message has waited for a minute. A shorter break is no fault. */
  readonly faults = (): readonly OpenFault[] =>
    this.#notifier
      .failing(failingSeconds, () => this.#outgoing())
      .map(({ name, answer, advice = "", seconds, isForOwners }) => {
        const summary = `notifications to receiver ${name} are failing`;
        // Followers get the advice with the fault.
        const remedy = [
          ...faultCatalog.messages_not_taken.remedy,
          ...(advice === "" ? [] : [advise.note(advice)]),
        ];
        const fault = createFault("messages_not_taken", subjectOf(name), summary, {
          remedy,
          evidence: answer,
          // A user without a mailbox must not page an operator.
          ...(isForOwners && { severity: "info" }),
        });
        return { ...fault, ageSeconds: Math.round(seconds) };
      });

  /** Few messages are sent, so one receiver that takes none says more than their error rate. */
  override healthCheck(): HealthCheckResult {
    const fault = this.faults().find(({ severity }) => severity !== "info");
    return fault === undefined
      ? super.healthCheck()
      : new HealthCheckResult({ status: "degraded", message: fault.summary });
  }

  rows(): readonly ReceiverRow[] {
    this.#listen();
    const { nowSeconds, wallSeconds } = this.#options;
    const own = this.#outgoing();
    // Every server knows which messages wait for the leader to send them.
    const outboxes = this.#options.servers().isLeader
      ? own.outboxes
      : [this.#clusterOutbox(), ...own.outboxes];
    const unreached = this.#notifier.unreached({ ...own, outboxes });
    const states = this.#notifier.states();
    const hasWorkingAlertmanager = states.some(
      (each) => each.settings.type === "alertmanager" && this.#ofSender(each).works !== false,
    );
    return states.map((receiver) => {
      const { name, type, target } = receiver.settings;
      const waiting = this.#notifier.waiting(name, { ...own, outboxes });
      return {
        ...receiver.settings,
        title: titleOf(receiver.settings),
        target: hiddenTarget(target),
        ...this.#news.stateOf({ name, ...receiver }, this.#ofSender(receiver), nowSeconds(), wallSeconds()),
        ...(type === "heartbeat" && unreached.length > 0 && stoppedHeartbeat(unreached)),
        ...(receiver.isStandby && hasWorkingAlertmanager && waiting === 0 && { state: "off" }),
        waiting,
      };
    });
  }

  /** Takes note of the receivers, and of the messages that they took. */
  #listen(): void {
    this.#renewReceivers();
    this.#news.takeMessages(this.#options.alerts().notifications(), this.#options.nowSeconds());
    const { owners, nowSeconds, wallSeconds } = this.#options;
    const [receiver, deliveredAt] = [this.#settings.find(isOwnerReceiver), owners?.state()?.deliveredAt];
    if (receiver && deliveredAt)
      this.#news.delivered(receiver.name, deliveredAt + nowSeconds() - wallSeconds());
  }

  /** Where another server sends the messages, what it decided says how that goes. */
  #ofSender({
    settings,
    getsList,
    works,
    answer,
    advice,
  }: ReceiverState): Pick<ReceiverState, "works" | "answer" | "advice"> {
    const { isLeader, leaderId } = this.#options.servers();
    if (works !== null && (isLeader || leaderId === null)) return { works, answer, advice };
    const faults = this.#options.alerts().leaderView()?.faults;
    const fault = faults?.find(({ subject }) => subject === subjectOf(settings.name));
    if (fault !== undefined)
      return {
        works: false,
        answer: fault.evidence ?? "",
        advice: remedyText(remedyOf(fault).slice(1)),
      };
    // By now the leader would have said that its calls fail.
    const isOld = this.#options.nowSeconds() - this.#settingsAt > 2 * failingSeconds;
    return {
      works: getsList && isOld && leaderId !== null && faults !== undefined ? true : null,
      answer: "",
    };
  }

  /** Null for a receiver that there is not. */
  async test(name: string, user?: string): Promise<ReceiverTest | null> {
    this.#renewReceivers();
    const { cluster, pageUrl, nodeId, nowSeconds, wallSeconds } = this.#options;
    const message = testMessage({ cluster, pageUrl, wallSeconds: wallSeconds() }, nodeId, user);
    const settings = this.#settings;
    const result = await this.#notifier.test(name, message, nodeId);
    // The test of a target that was replaced meanwhile says nothing of the new one.
    if (result !== null && settings === this.#settings) this.#news.takeTest(result, nowSeconds());
    return result;
  }

  #outgoing(status = this.#options.servers()): Outgoing {
    const { cluster, pageUrl, owners, wallSeconds } = this.#options;
    const own = this.#outage === null ? [] : [this.#outageOutbox(status)];
    const outboxes = status.isLeader ? [this.#clusterOutbox(), ...own] : own;
    const { isLeader } = status;
    const context = { cluster, pageUrl, wallSeconds: wallSeconds() };
    return {
      outboxes,
      alertList: this.#alertList(isLeader),
      wallSeconds: wallSeconds(),
      ...(owners && { owners: { ...owners, isLeader, context, isShared: this.#clusterOutbox().isShared } }),
    };
  }

  #stepOutage({ leaderId, epoch, members, outage, outageSenders }: ServerFacts): void {
    const { nowSeconds, wallSeconds, file } = this.#options;
    const now = nowSeconds();
    if (leaderId !== null) this.#leaderSeenAt = now;
    this.#hasOneSender = leaderId === null && (this.#hasOneSender || outageSenders !== undefined);
    // Without a leader, elections that fail may raise it.
    if (leaderId !== null || this.#epoch === undefined) this.#epoch = epoch;
    const notAnswering = members
      .filter(({ role, link }) => role === "server" && link !== "alive")
      .map(({ id }) => id);
    const unreachable = notAnswering.length === 0 ? "" : `Unreachable servers: ${notAnswering.join(", ")}`;
    const before = this.#outage;
    this.#outage = stepOutage(
      before,
      {
        missingSeconds: leaderId === null ? now - this.#leaderSeenAt : null,
        ...outage,
        evidence: `${outage?.evidence ?? ""} ${unreachable}`.trim(),
        epoch: this.#epoch ?? "0.0",
        wallSeconds: wallSeconds(),
      },
      now - this.#steppedAt,
    );
    this.#steppedAt = now;
    if (before?.isOver !== this.#outage?.isOver) file.save({ outage: this.#outage });
  }

  /** The leader's messages: the other servers have each one before it is sent. */
  #clusterOutbox(): Outbox {
    const { servers, alerts, wait = sleep } = this.#options;
    return {
      notifications: () => alerts().notifications(),
      isHandled: (notification) => alerts().isHandled(notification),
      change: (id, next) => alerts().changeNotification(id, next),
      isShared: async () => {
        const others = servers().members.filter(({ role, link }) => role === "server" && link === "alive");
        if (others.length > 1) await wait(shareMs);
        const { isLeader, isWaking = false } = servers();
        return isLeader && !isWaking;
      },
      earlierSenders: 0,
      compose: (notification, reason, how) => this.#compose(notification, reason, how),
    };
  }

  /**
   * The message that there is no leader. Each server sends it, since they cannot agree on one
   * sender.
   */
  #outageOutbox({ members, outageSenders }: ServerFacts): Outbox {
    const { nodeId, file } = this.#options;
    const alive = members.flatMap(({ id, role, link }) => (role === "server" && link === "alive" ? id : []));
    const earlier = (outageSenders ?? alive).filter((id) => id < nodeId);
    return {
      notifications: () => (this.#outage === null ? [] : [this.#outage]),
      isHandled: () => false,
      change: (_id, next) => {
        if (this.#outage !== null) this.#outage = next(this.#outage);
        file.save({ outage: this.#outage });
      },
      isShared: () => Promise.resolve(true),
      earlierSenders: earlier.length,
      hasOneSender: this.#hasOneSender,
      compose: (notification, reason, how) => this.#compose(notification, reason, how),
    };
  }

  #compose(
    notification: Notification,
    reason: MessageReason,
    how: Pick<MessageContext, "isRepeat" | "timeZone" | "receiver">,
  ): Message {
    const { cluster, pageUrl, alerts, wallSeconds } = this.#options;
    const content = messageContent(notification, how.receiver ?? "", reason, alerts().notifiedAlerts());
    const { deadlineSeconds } = this.settingsOf(how.receiver ?? "") ?? {};
    const advice = alerts().adviseOn(content);
    const message = composeMessage(content, reason, {
      ...(deadlineSeconds === undefined ? advice : withEscalation(advice, content, deadlineSeconds)),
      ...(reason === "over" && {
        closingLines: alerts().closingLines?.(content),
        offlineNodes: alerts().offlineNodes?.(content),
      }),
      cluster,
      pageUrl,
      wallSeconds: wallSeconds(),
      ...how,
    });
    // Operators acknowledge by this ID, so it must not be that of a withheld alert.
    const first = notification.members?.find(({ id }) => id === notification.id);
    const id = first && isWithheld(first, how.receiver ?? "") ? content.members?.[0]?.id : undefined;
    return id === undefined ? message : { ...message, source: { ...message.source, id } };
  }

  /** All alerts, for receivers that keep a list. Without a leader, every server repeats them. */
  #alertList(isLeader: boolean): AlertList | null {
    const outage = this.#outage === null || this.#outage.isOver ? null : this.#outage;
    if (!isLeader && outage === null) return null;
    const { cluster, pageUrl, alerts, wallSeconds } = this.#options;
    const notified = alerts().notifiedAlerts();
    const missing: readonly ListedAlert[] =
      outage === null ? [] : [{ ...outage, state: "firing", goneSeconds: null }];
    const open = isLeader ? notified : notified.filter(({ state }) => state === "firing");
    return {
      cluster,
      pageUrl,
      wallSeconds: wallSeconds(),
      alerts: [...open, ...missing],
      currentActions: () => alerts().currentActions?.(),
      withheldFrom: (receiver) => withheldAlerts(alerts().notifications(), notified, receiver),
    };
  }
}
