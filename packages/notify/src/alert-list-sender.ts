import { describeFailure, NotifyError } from "./notify-error.ts";
import type { SenderState } from "./plan/send-schedule.ts";
import type { AlertList, Receiver } from "./receiver.ts";

/** A receiver gets all alerts this often, and soon after a change unless it wants fewer calls. */
const everyMs = 60_000;
const soonMs = 500;
const firstRetryMs = 1000;
const timeLimitMs = 15_000;
/** A receiver that has been accepting alerts may fail this long, as during its restart, before it counts as down. */
const graceMs = 30_000;

type ListReceiver = Receiver & Required<Pick<Receiver, "keep">>;

/**
 * Sends a receiver all alerts again and again, as Alertmanager expects it. It needs no memory of
 * what was sent.
 */
export class AlertListSender {
  readonly #receiver: ListReceiver;
  readonly #gapMs: number;
  readonly #nowMs: () => number;
  #isBusy = false;
  #sent = "";
  #nextMs = 0;
  #soonestMs = 0;
  #failures = 0;
  #hasAccepted = false;
  #downAtMs = Number.POSITIVE_INFINITY;
  #state: SenderState = { works: null, answer: "", failingSince: null };

  constructor(receiver: ListReceiver, nowMs: () => number) {
    this.#receiver = receiver;
    this.#gapMs = receiver.keepGapMs ?? soonMs;
    this.#nowMs = nowMs;
  }

  get state(): SenderState {
    return this.#state;
  }

  /** False until the first request has failed, so that a leader change alone duplicates nothing. */
  get isDown(): boolean {
    return this.#nowMs() >= this.#downAtMs;
  }

  /** For a server that starts or stops sending. What it knew of the receiver is then outdated. */
  renew(): void {
    this.#nextMs = 0;
    if (this.#failures > 0) this.#soonestMs = 0;
    this.#hasAccepted = false;
    this.#downAtMs = Number.POSITIVE_INFINITY;
  }

  run(state: AlertList): void {
    const now = this.#nowMs();
    if (this.#isBusy || now < this.#soonestMs) return;
    const changed = state.alerts
      .map(({ id, state: alertState, severity }) => id + alertState + severity)
      .join(" ");
    if (now < this.#nextMs && changed === this.#sent) return;
    this.#isBusy = true;
    void this.#tell(state, changed).finally(() => {
      this.#isBusy = false;
    });
  }

  async #tell(state: AlertList, changed: string): Promise<void> {
    const startedMs = this.#nowMs();
    try {
      const answer = await this.#receiver.keep(state, AbortSignal.timeout(timeLimitMs));
      this.#sent = changed;
      this.#failures = 0;
      this.#hasAccepted = true;
      this.#downAtMs = Number.POSITIVE_INFINITY;
      this.#soonestMs = this.#nowMs() + this.#gapMs;
      this.#nextMs = this.#nowMs() + everyMs;
      this.#state = { works: true, answer, failingSince: null };
    } catch (error) {
      const retryMs = Math.min(everyMs / 2, firstRetryMs * 2 ** this.#failures);
      this.#soonestMs = this.#nowMs() + Math.max(retryMs, pauseMs(error, this.#gapMs));
      this.#failures += 1;
      this.#downAtMs = Math.min(this.#downAtMs, startedMs + (this.#hasAccepted ? graceMs : 0));
      const { failingSince } = this.#state;
      this.#state = { works: false, ...describeFailure(error), failingSince: failingSince ?? this.#nowMs() };
    }
  }
}

/** What the receiver asks for. A call that did not arrive is none. */
function pauseMs(error: unknown, gapMs: number): number {
  if (!(error instanceof NotifyError)) return gapMs;
  return error.code === "NOT_REACHED" ? 0 : Math.max(gapMs, (error.retryAfterSeconds ?? 0) * 1000);
}
