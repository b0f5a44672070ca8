import type { OwnerQueue, OwnerState } from "@ringrift/protocol/internal";
import type { MessageContext } from "../message.ts";
import { failedTry, type Outbox, timeoutMs } from "../message-sender.ts";
import { NotifyError } from "../notify-error.ts";
import { type DueMessage, SendSchedule } from "../plan/send-schedule.ts";
import type { Receiver, ReceiverType } from "../receiver.ts";
import { ownerMessage } from "./owner-message.ts";

/** Outlasts greylisting. A user without a mailbox must not be retried forever. */
const rejectionSeconds = 3600;

/** The replicated queues of all owners. */
export interface OwnerStore {
  state(): OwnerState | undefined;
  setState(state: OwnerState): void;
  warn(text: string): void;
}

export interface OwnerOutbox extends OwnerStore, Pick<Outbox, "isShared"> {
  readonly context: Pick<MessageContext, "cluster" | "pageUrl" | "wallSeconds">;
}

interface Due extends DueMessage {
  readonly outgoing: NonNullable<OwnerQueue["outgoing"]>;
}

/** Delivers each user's outgoing notification. A rejected address does not delay other users. */
export class OwnerSender {
  readonly #type: ReceiverType;
  readonly #receiver: Receiver;
  readonly #nowMs: () => number;
  readonly schedule: SendSchedule;

  constructor(type: ReceiverType, receiver: Receiver, nowMs: () => number) {
    this.#type = type;
    this.#receiver = receiver;
    this.#nowMs = nowMs;
    this.schedule = new SendSchedule(type.gapMs);
  }

  run(outbox: OwnerOutbox, timeZone: string | null): void {
    const due = (outbox.state()?.queues ?? []).flatMap(({ user, outgoing }): Due[] =>
      outgoing === null
        ? []
        : [{ key: `${outgoing.at} ${user}`, cause: user, severity: "warning", outgoing }],
    );
    const next = this.schedule.next(due, this.#nowMs());
    if (next !== null) void this.#send(next, outbox, timeZone);
  }

  async #send(due: Due, outbox: OwnerOutbox, timeZone: string | null): Promise<void> {
    const { cause: user, outgoing } = due;
    const { context } = outbox;
    const isRepeat = this.schedule.mayHaveArrived(due) ?? outgoing.wasAttempted;
    if (!outgoing.wasAttempted) replace(outbox, due, { ...outgoing, wasAttempted: true });
    if (!(await outbox.isShared())) return this.schedule.givenUp(due);
    try {
      const message = ownerMessage(user, outgoing, { ...context, timeZone, isRepeat });
      const response = await this.#receiver.tell(
        message,
        AbortSignal.timeout(timeoutMs(this.#type, isRepeat)),
      );
      this.schedule.taken(due, response, this.#nowMs());
      replace(outbox, due, null, { deliveredAt: context.wallSeconds });
    } catch (error) {
      const failure = failedTry(error, isRepeat);
      this.schedule.failed(due, failure, this.#nowMs());
      const isRejected = failure.fault === "message" && context.wallSeconds - outgoing.at > rejectionSeconds;
      if (isRejected) outbox.warn(`Discarded a notification for user ${user}: ${failure.answer}`);
      const wasSentTwice = isRepeat && error instanceof NotifyError && error.code === "UNANSWERED";
      if (isRejected || wasSentTwice) replace(outbox, due, null);
    }
  }
}

function replace(
  store: OwnerStore,
  due: Due,
  outgoing: OwnerQueue["outgoing"],
  more: Partial<OwnerState> = {},
): void {
  const state = store.state();
  if (state === undefined) return;
  const queues = state.queues.map((queue) =>
    queue.user === due.cause && queue.outgoing?.at === due.outgoing.at ? { ...queue, outgoing } : queue,
  );
  store.setState({ ...state, ...more, queues });
}
