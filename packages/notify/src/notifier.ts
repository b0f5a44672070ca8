import { isOwnerReceiver } from "@ringrift/presentation/internal";
import type { ReceiverSettings, ReceiverTest } from "@ringrift/protocol";
import { AlertListSender } from "./alert-list-sender.ts";
import type { Message } from "./message.ts";
import { MessageSender, type Outbox } from "./message-sender.ts";
import { describeFailure } from "./notify-error.ts";
import { type OwnerOutbox, OwnerSender } from "./owners/owner-sender.ts";
import type { ReceiverRules } from "./plan/due-message.ts";
import type { LastResponse, SenderState } from "./plan/send-schedule.ts";
import { isQuiet, readQuietHours } from "./quiet-hours.ts";
import type { AlertList, ReceiverType } from "./receiver.ts";
import { receiverType } from "./receivers/index.ts";
import { targetTag } from "./target-tag.ts";

/** What there is to send at one moment. */
export interface Outgoing {
  /** Those that this server sends; none where another one does. */
  readonly outboxes: readonly Outbox[];
  /** For receivers that keep a list of their own; null where another server tells them. */
  readonly alertList: AlertList | null;
  /** Only the leader sends these. */
  readonly owners?: OwnerOutbox & { readonly isLeader: boolean };
  readonly wallSeconds: number;
}

/** One receiver at work. */
interface Working {
  readonly settings: ReceiverSettings;
  readonly type: ReceiverType;
  readonly targetTag: string;
  readonly messageSender: MessageSender | null;
  readonly listSender: AlertListSender | null;
  readonly ownerSender?: OwnerSender;
}

/** Who runs a test waits for it, also where the receiver may need longer. */
const testLimitMs = 8000;
const longTestLimitMs = 60_000;
const unreachedSeconds = 600;
const unused: SenderState = { works: null, answer: "", failingSince: null };

/** Sends what is due to every receiver. Each has a sender of its own. */
export class Notifier {
  readonly #nowMs: () => number;
  readonly #typeOf: (type: string) => ReceiverType | undefined;
  readonly #onTry: (error: string | null) => void;
  #working: readonly Working[] = [];
  #isSender = false;

  /**
   * @param nowMs by a clock that never jumps
   * @param onTry Gets null for each message that was taken, and else why it was not.
   */
  constructor(
    nowMs: () => number,
    typeOf: (type: string) => ReceiverType | undefined = receiverType,
    onTry: (error: string | null) => void = () => undefined,
  ) {
    this.#nowMs = nowMs;
    this.#typeOf = typeOf;
    this.#onTry = onTry;
  }

  /** Takes over the receivers that there are now. Those that stay as they were go on. */
  setReceivers(settings: readonly ReceiverSettings[]): void {
    const before = new Map(this.#working.map((item) => [JSON.stringify(item.settings), item]));
    this.#working = settings.flatMap((each) => before.get(JSON.stringify(each)) ?? this.#start(each));
  }

  /** The names of the receivers that always get notifications. */
  get receivers(): readonly string[] {
    return this.#working
      .filter((item) => item.messageSender !== null && !this.#isStandby(item))
      .map(({ settings }) => settings.name);
  }

  /** The names of the receivers that get only what no Alertmanager accepts. */
  get standbys(): readonly string[] {
    return this.#working.flatMap((item) => (this.#isStandby(item) ? item.settings.name : []));
  }

  get isSending(): boolean {
    return this.#working.some(
      ({ messageSender, ownerSender }) => (messageSender ?? ownerSender)?.schedule.isSending,
    );
  }

  /** Begins to send what is due. Call it after each change and once a second. */
  run(outgoing: Outgoing): void {
    const { outboxes, alertList, owners, wallSeconds } = outgoing;
    const isSender = alertList !== null;
    if (isSender !== this.#isSender)
      for (const { messageSender, listSender } of this.#working) {
        if (isSender) messageSender?.schedule.forget();
        listSender?.renew();
      }
    this.#isSender = isSender;
    const isFirst = outboxes.some(({ earlierSenders }) => earlierSenders === 0);
    for (const item of this.#working) {
      item.messageSender?.run(outboxes, this.#rulesOf(item, wallSeconds));
      if (owners?.isLeader) item.ownerSender?.run(owners, item.settings.timeZone);
      // Without a leader every server goes on; who counts the calls hears one of them.
      if (alertList === null || item.listSender === null || !(isFirst || item.type.removesDoubles)) continue;
      if (item.type.type !== "heartbeat" || this.unreached(outgoing).length === 0)
        item.listSender.run(listFor(item.settings, alertList));
    }
  }

  /** The receivers that have been failing to accept a critical notification for 10 minutes. They stop the heartbeat. */
  unreached({ outboxes, alertList, wallSeconds }: Outgoing): readonly string[] {
    return this.#working.flatMap((item) => {
      const { settings, messageSender, listSender, type } = item;
      if (type.type === "heartbeat") return [];
      const { failingSince } = stateOf(item);
      const failingSeconds = failingSince === null ? 0 : (this.#nowMs() - failingSince) / 1000;
      const listed = listSender && alertList && failingSeconds > 0 ? listFor(settings, alertList).alerts : [];
      const waits = [
        ...(messageSender?.criticalWaits(outboxes, this.#rulesOf(item, wallSeconds), failingSeconds) ?? []),
        ...listed.flatMap(({ severity, state, since }) =>
          severity === "critical" && state === "firing" ? Math.min(failingSeconds, wallSeconds - since) : [],
        ),
      ];
      return waits.some((seconds) => seconds >= unreachedSeconds) ? settings.name : [];
    });
  }

  /** How messages to each receiver go. */
  states(): readonly ReceiverState[] {
    return this.#working.map((item) => ({
      ...stateOf(item),
      settings: item.settings,
      isStandby: this.#isStandby(item),
      getsList: item.listSender !== null,
    }));
  }

  /** Receivers that have taken nothing for so long although something waits for them. */
  failing(leastSeconds: number, outgoing: () => Outgoing): readonly FailingReceiver[] {
    return this.#working.flatMap((item) => {
      const { answer, advice, failingSince } = stateOf(item);
      const seconds = failingSince === null ? 0 : (this.#nowMs() - failingSince) / 1000;
      if (seconds < leastSeconds) return [];
      const { name } = item.settings;
      return item.listSender === null && this.waiting(name, outgoing()) === 0
        ? []
        : [{ name, answer, advice, seconds, isForOwners: item.ownerSender !== undefined }];
    });
  }

  /** How many messages wait for a receiver. */
  waiting(name: string, { outboxes, owners, wallSeconds }: Outgoing): number {
    const item = this.#working.find(({ settings }) => settings.name === name);
    if (item === undefined) return 0;
    if (item.ownerSender) return owners?.state()?.queues.filter(({ outgoing }) => outgoing).length ?? 0;
    return item.messageSender?.waiting(outboxes, this.#rulesOf(item, wallSeconds)) ?? 0;
  }

  /** Sends a message at once, whatever waits. Null for a receiver that there is not. */
  async test(name: string, message: Message, sender: string): Promise<ReceiverTest | null> {
    const item = this.#working.find(({ settings }) => settings.name === name);
    if (item === undefined) return null;
    const { type, settings } = item;
    const from = this.#nowMs();
    const result = (ok: boolean, answer: string, advice = ""): ReceiverTest => ({
      schema: "ringrift.receiver-test/1",
      receiver: name,
      ok,
      answer,
      ...(ok ? {} : { advice }),
      sender,
      milliseconds: Math.round(this.#nowMs() - from),
    });
    try {
      const limitMs = type.answerMs === undefined ? testLimitMs : longTestLimitMs;
      const answer = await type.open(settings.target).tell(message, AbortSignal.timeout(limitMs));
      return result(true, answer);
    } catch (error) {
      const { answer, advice } = describeFailure(error);
      return result(false, answer, advice);
    }
  }

  #start(settings: ReceiverSettings): readonly Working[] {
    const type = this.#typeOf(settings.type);
    // A newer version may know it.
    if (type === undefined) return [];
    const receiver = type.open(settings.target);
    const common = { settings, type, targetTag: targetTag(settings), messageSender: null, listSender: null };
    if (isOwnerReceiver(type))
      return [{ ...common, ownerSender: new OwnerSender(type, receiver, this.#nowMs) }];
    const { keep } = receiver;
    return keep === undefined
      ? [{ ...common, messageSender: new MessageSender(type, receiver, this.#nowMs, this.#onTry) }]
      : [{ ...common, listSender: new AlertListSender({ ...receiver, keep }, this.#nowMs) }];
  }

  #rulesOf(item: Working, wallSeconds: number): ReceiverRules {
    const { name, type, severity, waitForAutomation, remindSeconds, quiet, timeZone } = item.settings;
    const hours = quiet === null ? null : readQuietHours(quiet);
    const alertmanagers = (this.#isStandby(item) ? this.#working : [])
      .filter(({ type, listSender }) => type.type === "alertmanager" && !listSender?.isDown)
      .map(({ settings }) => settings.name);
    return {
      name,
      severity,
      pages: type === "pagerduty",
      waitsForAutomation: waitForAutomation,
      targetTag: item.targetTag,
      alertmanagers,
      remindSeconds,
      isQuiet: hours !== null && isQuiet(hours, wallSeconds, timeZone),
      timeZone,
    };
  }

  /** An Alertmanager routes alerts itself, so other receivers would duplicate its notifications. */
  #isStandby({ settings, messageSender }: Working): boolean {
    if (messageSender === null || settings.besideAlertmanager) return false;
    return this.#working.some(({ type }) => type.type === "alertmanager");
  }
}

export interface ReceiverState extends SenderState {
  readonly settings: ReceiverSettings;
  /** @internal It gets only what no Alertmanager accepts. */
  readonly isStandby: boolean;
  /** The leader calls it every minute, whether there are alerts or not. */
  readonly getsList: boolean;
}

interface FailingReceiver extends LastResponse {
  readonly name: string;
  readonly seconds: number;
  readonly isForOwners: boolean;
}

function stateOf({ messageSender, listSender, ownerSender }: Working): SenderState {
  return (listSender ?? (messageSender ?? ownerSender)?.schedule)?.state ?? unused;
}

function listFor({ name, waitForAutomation }: ReceiverSettings, list: AlertList): AlertList {
  const withheld = waitForAutomation ? list.withheldFrom?.(name) : undefined;
  return withheld === undefined
    ? list
    : { ...list, alerts: list.alerts.filter(({ id }) => !withheld.has(id)) };
}
