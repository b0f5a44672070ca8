// core: pure
import type { Notification, ReceiverRow, ReceiverSettings, ReceiverTest } from "@ringrift/protocol";
import type { LastResponse, SenderState } from "./plan/send-schedule.ts";

const listSeconds = 60;

/** What this server has heard of a receiver since it got its target. Times are those of a clock that never jumps. */
interface News {
  readonly target: string;
  /** Messages before this time went to another target. */
  readonly from: number;
  /** When it last took a message, or a test from this server. */
  takenAt: number | null;
  /** The last test from this server, where it failed and nothing was taken since. */
  failed: (LastResponse & { readonly at: number }) | null;
}

/** How messages to each receiver go, on the server that sends them and on the others. */
export class ReceiverNews {
  #news = new Map<string, News>();

  setReceivers(all: readonly ReceiverSettings[], now: number): void {
    const before = this.#news;
    this.#news = new Map(
      all.map(({ name, target }) => {
        const known = before.get(name);
        const from = known === undefined ? Number.NEGATIVE_INFINITY : now;
        return [name, known?.target === target ? known : { target, from, takenAt: null, failed: null }];
      }),
    );
  }

  /** The servers share notifications only for a while, so this remembers their last message. */
  takeMessages(notifications: readonly Notification[], now: number): void {
    for (const { deliveries, ageSeconds } of notifications)
      for (const { receiver, state, at } of deliveries)
        if (state === "told" || state === "ended") this.delivered(receiver, now - (ageSeconds - at));
  }

  takeTest({ receiver, ok, answer, advice }: ReceiverTest, now: number): void {
    const news = this.#news.get(receiver);
    if (ok) this.delivered(receiver, now);
    else if (news !== undefined) news.failed = { at: now, answer, advice };
  }

  delivered(name: string, at: number): void {
    const news = this.#news.get(name);
    if (news === undefined || at < Math.max(news.from, news.takenAt ?? news.from)) return;
    news.takenAt = at;
    if (news.failed !== null && news.failed.at <= at) news.failed = null;
  }

  /** @param ofSender What the server that sends the messages found. */
  stateOf(
    { name, getsList }: { readonly name: string; readonly getsList: boolean },
    ofSender: Omit<SenderState, "failingSince">,
    now: number,
    wallSeconds: number,
  ): Pick<ReceiverRow, "state" | "answer" | "advice" | "lastMessageAt"> {
    const { takenAt = null, failed = null } = this.#news.get(name) ?? {};
    const last = takenAt === null ? {} : { lastMessageAt: Math.round(wallSeconds - (now - takenAt)) };
    // A receiver of lists gets no messages that would show it to work again.
    const isOutdated =
      ofSender.works === true && getsList && failed !== null && now - failed.at > listSeconds;
    const failure = ofSender.works === false ? ofSender : isOutdated ? null : failed;
    if (failure !== null)
      return { state: "fails", answer: failure.answer, advice: failure.advice ?? "", ...last };
    const works = ofSender.works ?? takenAt !== null;
    return { state: works ? "works" : "unknown", answer: ofSender.answer, ...last };
  }
}
