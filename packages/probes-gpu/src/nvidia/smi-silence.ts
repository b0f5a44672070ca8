// core: pure

/** A busy host may need 25 s for one answer of nvidia-smi; after this time without one its driver hangs. */
export const driverHungSeconds = 120;
/** The last call ends so much later, since timers may fire a moment early. */
const marginSeconds = 2;
/** The check runs again after this time at most. An older answer says nothing of when the silence began. */
const longestBreakSeconds = 45;
/**
 * After a call without an answer the next one may take so many times as long, and gets at least so
 * many: without persistence mode, eight GPUs need up to 40 s to start for each call.
 */
export const patience: { readonly most: number; readonly least: number } = { most: 4, least: 2.25 };

/** One call of nvidia-smi. Times are seconds. */
interface Call {
  readonly askedAt: number;
  readonly endedAt: number;
  readonly limitSeconds: number;
  readonly hasAnswered: boolean;
}

/** For how long nvidia-smi has not answered, and when and how long to ask, so that a hang is known after 2 minutes. */
export class SmiSilence {
  readonly #usualSeconds: number;
  #answeredAt: number | null = null;
  #silent: { readonly since: number; readonly calls: number; readonly last: Call } | null = null;
  #isSlow = false;

  /** @param usualSeconds Time for one call while nvidia-smi answers promptly. */
  constructor(usualSeconds: number) {
    this.#usualSeconds = usualSeconds;
  }

  /** True after a call without an answer, and while answers are late. */
  get isSlow(): boolean {
    return this.#isSlow;
  }

  /** From the last answer to the end of the last call; 0 until a second call had none, since one may only be slow. */
  get seconds(): number {
    const silent = this.#silent;
    return silent === null || silent.calls < 2 ? 0 : silent.last.endedAt - silent.since;
  }

  /** Time for a call that begins now. */
  limitSeconds(now: number): number {
    if (!this.#isSlow) return this.#usualSeconds;
    const longest = this.#usualSeconds * patience.most;
    if (this.#silent === null || this.seconds >= driverHungSeconds) return longest;
    return Math.min(longest, Math.max(this.#usualSeconds * patience.least, this.#leftSeconds(now)));
  }

  /** The wait after which the next call ends just as the driver counts as hung; undefined where none is awaited. */
  get lookAgainSeconds(): number | undefined {
    if (this.#silent === null || this.seconds >= driverHungSeconds) return undefined;
    const { calls, last } = this.#silent;
    // A call returns at once while the one before cannot be killed.
    const callSeconds = calls < 2 ? this.#usualSeconds * patience.most : last.endedAt - last.askedAt;
    return Math.max(1, this.#leftSeconds(last.endedAt) - callSeconds);
  }

  note(call: Call): void {
    const { askedAt, endedAt, limitSeconds, hasAnswered } = call;
    const slowSeconds = this.#isSlow ? this.#usualSeconds / 2 : this.#usualSeconds;
    this.#isSlow = !hasAnswered || Math.min(endedAt - askedAt, limitSeconds) > slowSeconds;
    if (hasAnswered) {
      this.#answeredAt = endedAt;
      this.#silent = null;
      return;
    }
    const breakSeconds = Math.min(longestBreakSeconds, askedAt - (this.#answeredAt ?? askedAt));
    // One call that took longer than its limit stood still with this whole machine.
    const begunAt = Math.max(askedAt, endedAt - limitSeconds);
    const { since = begunAt - breakSeconds, calls = 0 } = this.#silent ?? {};
    this.#silent = { since, calls: calls + 1, last: call };
  }

  #leftSeconds(now: number): number {
    return (this.#silent?.since ?? now) + driverHungSeconds + marginSeconds - now;
  }
}
