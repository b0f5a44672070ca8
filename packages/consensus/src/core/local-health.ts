/** How punctual the observer itself runs. It waits `multiplier` times as long before it calls a member suspect or down. */
export interface LocalHealth {
  /** 1 (prompt) to 8 (badly delayed). */
  multiplier: number;
  /** When the multiplier may next fall by one. */
  fallsAt: number;
}

/** Each lag of the event loop by this much raises the multiplier by one, milliseconds. */
const toleratedLagMs = 250;
const highestMultiplier = 8;
const recoveryMs = 1_000;

export function createLocalHealth(): LocalHealth {
  return { multiplier: 1, fallsAt: 0 };
}

/** Raises the multiplier at once with the lag of the event loop, and lowers it by one a second. */
export function noteLag(health: LocalHealth, lagMs: number, now: number): void {
  const wanted = Math.min(highestMultiplier, 1 + Math.floor(Math.max(0, lagMs) / toleratedLagMs));
  if (wanted >= health.multiplier) {
    health.multiplier = wanted;
    health.fallsAt = now + recoveryMs;
  } else if (now >= health.fallsAt) {
    health.multiplier -= 1;
    health.fallsAt = now + recoveryMs;
  }
}
