/** Milliseconds between two ticks of a peer. */
export const tickMs = 50;

export interface Ticker {
  /** How late the loop ran at most since the last call, milliseconds. */
  readonly takeLagMs: () => number;
  /**
   * Ticks now if the timer is overdue. While 1,024 sockets or more are readable, libuv polls up to 48 times
   * before it runs a timer, and a busy server would send no heartbeats for seconds.
   */
  readonly catchUp: () => void;
  readonly stop: () => void;
}

/** Calls `onTick` every `periodMs` with the lag of the event loop since the timer last fired. */
export function startTicker(
  now: () => number,
  onTick: (lagMs: number) => void,
  periodMs: number = tickMs,
): Ticker {
  let firedAt = now();
  let tickedAt = firedAt;
  let worst = 0;
  function tick(at: number, since = firedAt): void {
    const lagMs = Math.max(0, at - since - periodMs);
    tickedAt = at;
    worst = Math.max(worst, lagMs);
    onTick(lagMs);
  }
  const timer = setInterval(() => {
    const since = firedAt;
    firedAt = now();
    tick(firedAt, since);
  }, periodMs);
  return {
    takeLagMs: () => {
      const lagMs = Math.round(worst);
      worst = 0;
      return lagMs;
    },
    catchUp: () => {
      const at = now();
      if (at - firedAt >= 3 * periodMs && at - tickedAt >= periodMs) tick(at);
    },
    stop: () => {
      clearInterval(timer);
      firedAt = Number.POSITIVE_INFINITY;
    },
  };
}

/** True once per `intervalMs` of ticks. */
export function everyTicks(intervalMs: number, periodMs: number = tickMs): () => boolean {
  const interval = Math.max(1, Math.round(intervalMs / periodMs));
  let left = 0;
  return () => {
    left = left <= 1 ? interval : left - 1;
    return left === interval;
  };
}
