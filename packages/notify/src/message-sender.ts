import type { Notification } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import type { Message, MessageContext } from "./message.ts";
import { describeFailure, NotifyError } from "./notify-error.ts";
import {
  deliveryTo,
  dueMessage,
  isBegun,
  isSameMessage,
  type MessageReason,
  type ReceiverRules,
  withBegun,
  withDelivered,
} from "./plan/due-message.ts";
import { withIncident } from "./plan/incident-names.ts";
import { type DueMessage, type FailedTry, SendSchedule } from "./plan/send-schedule.ts";
import type { Receiver, ReceiverType } from "./receiver.ts";

/** Notifications that this server sends, and where it writes down whom it told. */
export interface Outbox {
  notifications(): readonly Notification[];
  /** Whether operators take care of all its open alerts, or none is open. */
  isHandled(notification: Notification): boolean;
  change(id: string, next: (notification: Notification) => Notification): void;
  /** Resolves once the other servers know of the changes; false where this server may no longer send. */
  isShared(): Promise<boolean>;
  /**
   * How many servers send the same before this one; 0 while there is a leader. The second one marks its messages as repeats, and
   * further ones only tell receivers that remove doubles.
   */
  readonly earlierSenders: number;
  /** Treats the second server like the further ones. */
  readonly hasOneSender?: boolean;
  compose(
    notification: Notification,
    reason: MessageReason,
    how: Pick<MessageContext, "isRepeat" | "timeZone" | "receiver">,
  ): Message;
}

/** After this time a message is sent again: a connection that was kept may be dead. */
const answerMs = 15_000;
/** A receiver that timed out may only be slow. But a request that hangs delays its notification after an outage. */
const retryTimeoutMs = 60_000;

/** The messages to one receiver. A slow receiver holds up nobody else. */
export class MessageSender {
  readonly #type: ReceiverType;
  readonly #receiver: Receiver;
  readonly #nowMs: () => number;
  readonly #onTry: (error: string | null) => void;
  readonly schedule: SendSchedule;

  constructor(
    type: ReceiverType,
    receiver: Receiver,
    nowMs: () => number,
    onTry: (error: string | null) => void,
  ) {
    this.#onTry = onTry;
    this.#type = type;
    this.#receiver = receiver;
    this.#nowMs = nowMs;
    this.schedule = new SendSchedule(type.gapMs);
  }

  /** Sends the next message that is due, if its time has come. */
  run(outboxes: readonly Outbox[], rules: ReceiverRules): void {
    const next = this.schedule.next(this.#due(outboxes, rules), this.#nowMs());
    if (next !== null) void this.#send(next, rules);
  }

  /** How many messages wait. */
  waiting(outboxes: readonly Outbox[], rules: ReceiverRules): number {
    return this.#due(outboxes, rules).length;
  }

  /** For how long each critical notification has failed. The start of its delivery is replicated, so this survives a leader change. */
  criticalWaits(
    outboxes: readonly Outbox[],
    rules: ReceiverRules,
    failingSeconds: number,
  ): readonly number[] {
    return this.#due(outboxes, rules).flatMap(({ notification, reason, severity }) => {
      if (severity !== "critical" || reason === "over") return [];
      const { ageSeconds, grownAt } = notification;
      const begunAt = isBegun(notification, rules.name, reason)
        ? deliveryTo(notification, rules.name)?.at
        : undefined;
      return begunAt === undefined ? Math.min(failingSeconds, ageSeconds - grownAt) : ageSeconds - begunAt;
    });
  }

  #due(outboxes: readonly Outbox[], rules: ReceiverRules): readonly Due[] {
    return outboxes.flatMap((outbox) => {
      const isSilent = outbox.earlierSenders > (outbox.hasOneSender ? 0 : 1) && !this.#type.removesDoubles;
      return outbox.notifications().flatMap((notification): Due[] => {
        const reason = dueMessage(notification, rules, () => outbox.isHandled(notification));
        // Who told people tells them the end too.
        const mayTell = !isSilent || notification.deliveries.length > 0;
        if (reason === null || !mayTell) return [];
        const { id, severity } = notification;
        return [{ key: `${id} ${reason}`, cause: id, severity, outbox, notification, reason }];
      });
    });
  }

  async #send(due: Due, { name, timeZone, targetTag }: ReceiverRules): Promise<void> {
    const { outbox, notification, reason } = due;
    const { id } = notification;
    const wasBegun = isBegun(notification, name, reason);
    const isRepeat = outbox.earlierSenders > 0 || (this.schedule.mayHaveArrived(due) ?? wasBegun);
    const begun = wasBegun
      ? notification
      : withBegun(withIncident(notification, outbox.notifications()), name, reason, targetTag);
    if (!wasBegun) outbox.change(id, () => begun);
    if (!(await outbox.isShared())) return this.schedule.givenUp(due);
    // While an answer is awaited, another server may have gone on with this notification.
    const noteDelivered = (): void =>
      outbox.change(id, (current) =>
        isSameMessage(current, begun, name) ? withDelivered(current, name, reason, begun) : current,
      );
    const limitMs = timeoutMs(this.#type, isRepeat);
    try {
      const message = outbox.compose(begun, reason, {
        isRepeat: isRepeat && !this.#type.removesDoubles,
        timeZone,
        receiver: name,
      });
      const answer = await this.#receiver.tell(message, AbortSignal.timeout(limitMs));
      this.schedule.taken(due, answer, this.#nowMs());
      this.#onTry(null);
      noteDelivered();
    } catch (error) {
      this.schedule.failed(due, failedTry(error, isRepeat), this.#nowMs());
      this.#onTry(errorText(error));
      // People have it twice by now, or their mail server loses it each time.
      if (isRepeat && error instanceof NotifyError && error.code === "UNANSWERED") noteDelivered();
    }
  }
}

interface Due extends DueMessage {
  readonly outbox: Outbox;
  readonly notification: Notification;
  readonly reason: MessageReason;
}

export function timeoutMs(type: ReceiverType, isRepeat: boolean): number {
  return Math.max(type.answerMs ?? answerMs, isRepeat ? retryTimeoutMs : 0);
}

export function failedTry(error: unknown, isRepeat: boolean): FailedTry {
  const { answer, advice } = describeFailure(error);
  // A mistake in this program, which other messages may not meet.
  if (!(error instanceof NotifyError))
    return { fault: "message", mayHaveArrived: true, retryAfterSeconds: null, answer };
  const { code, retryAfterSeconds } = error;
  const isOfReceiver = code === "NOT_REACHED" || retryAfterSeconds !== null;
  return {
    fault: code === "MESSAGE_REFUSED" ? "message" : isOfReceiver ? "receiver" : "unknown",
    mayHaveArrived: isRepeat || code === "UNCERTAIN" || code === "UNANSWERED",
    retryAfterSeconds,
    answer,
    advice,
  };
}
