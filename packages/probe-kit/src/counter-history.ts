// core: pure

/** When errors count as recurring. */
export const recurrence = {
  events: 3,
  windowSeconds: 6 * 3600,
  /** Events within a shorter span are one incident, such as a switch restart. */
  minSpanSeconds: 600,
  /** Half of the window, so that any steady rate that raises a warning also keeps it open. */
  quietSeconds: 3 * 3600,
} as const;

/** A burst often falls into 2 samples. Merging them also limits a counter to 90 events. */
const burstSeconds = 240;
/** The time in which errors must add up to an event. */
const accumulationSeconds = 3600;
/** Enough for every NVLink counter of 64 GPUs. */
const maxCounters = 16_384;

interface Increase {
  readonly at: number;
  count: number;
}

interface Counter {
  /** The last known value. */
  value: number;
  /** Errors that are too few for an event. */
  pending: Increase | null;
  events: Increase[];
  resetAt: number;
  recursUntil: number;
}

/** Finds errors that keep returning over hours, but rarely in consecutive samples. Times are in seconds. */
export class CounterHistory {
  readonly #counters = new Map<string, Counter>();

  /**
   * Adds a sample of a cumulative counter. The first value is the baseline, and an unknown value changes nothing.
   * A reset, which usually follows a repair, ends the recurrence.
   *
   * @param perEvent How many errors within an hour make one event.
   */
  observe(key: string, total: number | null | undefined, now: number, perEvent = 1): void {
    if (total == null) return;
    const counter = this.#counter(key, total);
    if (total > counter.value) add(counter, total - counter.value, now, perEvent);
    else if (total < counter.value) Object.assign(counter, { pending: null, resetAt: now, recursUntil: 0 });
    counter.value = total;
  }

  /** Adds a sample of whether a rate exceeds its threshold. Each onset is one event, however long it lasts. */
  observeBurst(key: string, isActive: boolean, now: number): void {
    const counter = this.#counter(key, 0);
    if (isActive && counter.value === 0) add(counter, 1, now, 1);
    counter.value = Number(isActive);
  }

  /** The increase in the last `seconds`, across resets. */
  increase(key: string, seconds: number, now: number): number {
    const events = this.#counters.get(key)?.events ?? [];
    return events.reduce((sum, { at, count }) => (now - at < seconds ? sum + count : sum), 0);
  }

  /** Describes a recurring counter, as in "5 link recoveries in 6 hours". Null if it is not recurring. */
  recurring(key: string, unit: string, now: number): string | null {
    if (now >= (this.#counters.get(key)?.recursUntil ?? 0)) return null;
    const { windowSeconds } = recurrence;
    return `${this.increase(key, windowSeconds, now)} ${unit} in ${windowSeconds / 3600} hours`;
  }

  forget(key: string): void {
    this.#counters.delete(key);
  }

  #counter(key: string, value: number): Counter {
    const counter = this.#counters.get(key) ?? {
      value,
      pending: null,
      events: [],
      resetAt: 0,
      recursUntil: 0,
    };
    // Reinsertion keeps the least recently sampled counter first.
    this.#counters.delete(key);
    this.#counters.set(key, counter);
    if (this.#counters.size > maxCounters) this.forget(this.#counters.keys().next().value ?? key);
    return counter;
  }
}

function add(counter: Counter, count: number, now: number, perEvent: number): void {
  const { pending } = counter;
  const sum = pending !== null && now - pending.at < accumulationSeconds ? pending : { at: now, count: 0 };
  sum.count += count;
  counter.pending = sum.count < perEvent ? sum : null;
  if (counter.pending !== null) return;
  counter.events = counter.events.filter(({ at }) => now - at < recurrence.windowSeconds);
  const last = counter.events.at(-1);
  if (last !== undefined && now - last.at < burstSeconds) last.count += sum.count;
  else counter.events.push({ at: now, count: sum.count });
  const times = counter.events.map(({ at }) => at).filter((at) => at >= counter.resetAt);
  if (times.length >= recurrence.events && now - Math.min(...times) >= recurrence.minSpanSeconds)
    counter.recursUntil = now + recurrence.quietSeconds;
}
