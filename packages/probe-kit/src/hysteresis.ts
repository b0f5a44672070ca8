// core: pure
import type { SignalState } from "@ringrift/protocol";

/** How many runs in a row confirm a fault, and how many confirm that it is over. With 1, the first run does. */
export interface HysteresisCounts {
  readonly raise: number;
  readonly clear: number;
}

/** The state that is confirmed, and how often in a row another one was seen. */
export interface Held {
  readonly confirmed: SignalState | null;
  readonly worse: number;
  readonly better: number;
}

export const nothingHeld: Held = { confirmed: null, worse: 0, better: 0 };

const severity: Readonly<Partial<Record<SignalState, number>>> = { healthy: 0, degraded: 1, unhealthy: 2 };

/**
 * One more run. A spike is no fault, and one good run is no recovery. Where no state was known before, or none is known now
 * (`unknown`, `not_applicable`), the new state counts at once.
 */
export function hold(held: Held, seen: SignalState, counts: HysteresisCounts): Held {
  const before = held.confirmed === null ? undefined : severity[held.confirmed];
  const now = severity[seen];
  if (before === undefined || now === undefined || now === before)
    return { confirmed: seen, worse: 0, better: 0 };
  if (now > before) {
    const worse = held.worse + 1;
    return worse >= counts.raise ? { confirmed: seen, worse: 0, better: 0 } : { ...held, worse, better: 0 };
  }
  const better = held.better + 1;
  return better >= counts.clear ? { confirmed: seen, worse: 0, better: 0 } : { ...held, better, worse: 0 };
}
