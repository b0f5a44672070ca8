// core: pure
import type { FaultSeverity } from "@ringrift/protocol";

/** A message that a receiver should get. */
export interface DueMessage {
  /** The same for each try. */
  readonly key: string;
  /** Messages about one cause go one after the other: first the fault, then its end. */
  readonly cause: string;
  readonly severity: FaultSeverity;
}

export interface LastResponse {
  /** What was answered, or why there was no answer. */
  readonly answer: string;
  /** How to fix the failure, if known. */
  readonly advice?: string | undefined;
}

/** Why a message was not taken. */
export interface FailedTry extends LastResponse {
  /** `message`: the receiver refuses this one and may take others. `receiver`: it takes none now. Else it may be either. */
  readonly fault: "message" | "receiver" | "unknown";
  readonly mayHaveArrived: boolean;
  /** The receiver asks for no message before this time has passed. */
  readonly retryAfterSeconds: number | null;
}

/** How messages to one receiver went. */
export interface SenderState extends LastResponse {
  /** Null where nothing was sent. */
  readonly works: boolean | null;
  /** For how long something has not arrived; null while all does. */
  readonly failingSince: number | null;
}

interface Tries {
  /** How often the receiver did not take it for a reason that may lie in the message. */
  readonly refusals: number;
  readonly mayHaveArrived: boolean;
  readonly nextMs: number;
  /** Of a message that the receiver refuses although it takes others. */
  readonly refused: SenderState | null;
}

const firstRetryMs = 1000;
/** Bounds the delay after an outage ends. */
const maxOutageRetryMs = 30_000;
const maxRefusalRetryMs = 300_000;
/** Some mail servers need minutes for an answer. After this time, the next message does not wait for it. */
const slowMs = 3000;
/** More at once would look like an attack to a mail server. Critical ones go out nevertheless. */
const mostUnderWay = 10;

/** Which message one receiver gets next, and when. */
export class SendSchedule {
  readonly #gapMs: number;
  readonly #tries = new Map<string, Tries>();
  /** When each message that has no answer yet was sent, by its cause. */
  readonly #underWay = new Map<string, number>();
  #nextMs = 0;
  #failures = 0;
  #failedMs = Number.NEGATIVE_INFINITY;
  #state: SenderState = { works: null, answer: "", failingSince: null };

  /** @param gapMs the least time between two messages */
  constructor(gapMs: number) {
    this.#gapMs = gapMs;
  }

  get isSending(): boolean {
    return this.#underWay.size > 0;
  }

  get state(): SenderState {
    const refused = [...this.#tries.values()].find((each) => each.refused !== null)?.refused;
    return this.#state.works === false ? this.#state : (refused ?? this.#state);
  }

  /**
   * The most urgent message that can go out now; null for none. It is under way until `taken`, `failed` or `givenUp`.
   *
   * @param due all that the receiver should get
   */
  next<Each extends DueMessage>(due: readonly Each[], nowMs: number): Each | null {
    const keys = new Set(due.map(({ key }) => key));
    for (const key of this.#tries.keys()) if (!keys.has(key)) this.#tries.delete(key);
    const newestMs = Math.max(Number.NEGATIVE_INFINITY, ...this.#underWay.values());
    if (nowMs < this.#nextMs || nowMs < newestMs + slowMs) return null;
    const isFull = this.#underWay.size >= mostUnderWay;
    const refusals = ({ key }: Each): number => this.#tries.get(key)?.refusals ?? 0;
    const [next] = due
      .filter(({ key, cause }) => !this.#underWay.has(cause) && nowMs >= (this.#tries.get(key)?.nextMs ?? 0))
      .filter((each) => !isFull || isCritical(each))
      .toSorted((a, b) => refusals(a) - refusals(b) || Number(isCritical(b)) - Number(isCritical(a)));
    if (next === undefined) return null;
    this.#underWay.set(next.cause, nowMs);
    return next;
  }

  /** Whether an earlier try of this server may have arrived; null where there was none. */
  mayHaveArrived({ key }: DueMessage): boolean | null {
    return this.#tries.get(key)?.mayHaveArrived ?? null;
  }

  taken(message: DueMessage, answer: string, nowMs: number): void {
    const sentMs = this.#end(message);
    this.#tries.delete(message.key);
    this.#pause(nowMs + this.#gapMs);
    // What was sent before a failure does not show that the receiver works again.
    if (sentMs < this.#failedMs) return;
    this.#failures = 0;
    this.#state = { works: true, answer, failingSince: null };
  }

  failed(message: DueMessage, failure: FailedTry, nowMs: number): void {
    const { fault, mayHaveArrived, answer, advice, retryAfterSeconds } = failure;
    const sentMs = this.#end(message);
    const before = this.#tries.get(message.key);
    const { refusals = 0 } = before ?? {};
    const askedMs = (retryAfterSeconds ?? 0) * 1000;
    if (fault === "message") {
      const failingSince = before?.refused?.failingSince ?? sentMs;
      this.#tries.set(message.key, {
        refusals: refusals + 1,
        mayHaveArrived,
        nextMs: nowMs + Math.max(askedMs, retryMs(refusals, maxRefusalRetryMs)),
        refused: { works: false, answer, advice, failingSince },
      });
      this.#pause(nowMs + this.#gapMs);
      this.#failures = 0;
      if (this.#state.works === false) this.#state = { works: null, answer: "", failingSince: null };
      return;
    }
    this.#tries.set(message.key, {
      refusals: refusals + Number(fault === "unknown"),
      mayHaveArrived,
      nextMs: 0,
      refused: null,
    });
    this.#pause(nowMs + Math.max(askedMs, retryMs(this.#failures, maxOutageRetryMs)));
    // Several that were under way at once are one failure.
    if (sentMs >= this.#failedMs) this.#failures += 1;
    this.#failedMs = nowMs;
    this.#state = { works: false, answer, advice, failingSince: this.#state.failingSince ?? sentMs };
  }

  /** Of a message that was not sent. */
  givenUp(message: DueMessage): void {
    this.#end(message);
  }

  /** Of a server that begins to send: another one may have sent in the meantime. */
  forget(): void {
    this.#tries.clear();
  }

  /** @returns when the message was sent */
  #end({ cause }: DueMessage): number {
    const sentMs = this.#underWay.get(cause) ?? 0;
    this.#underWay.delete(cause);
    return sentMs;
  }

  #pause(untilMs: number): void {
    this.#nextMs = Math.max(this.#nextMs, untilMs);
  }
}

function isCritical({ severity }: DueMessage): boolean {
  return severity === "critical";
}

function retryMs(failures: number, maxMs: number): number {
  return Math.min(maxMs, firstRetryMs * 2 ** failures);
}
