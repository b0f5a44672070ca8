import { setImmediate as nextTurn } from "node:timers/promises";

/** Long work that can pause at each `yield`. */
export type Work<Result> = Generator<void, Result, void>;

const shortestSliceMs = 10;
/** Far below the time between two heartbeats of a leader. */
const longestSliceMs = 25;

/** Does the work between the turns of the event loop. The first slice runs at once. */
export async function inSlices<Result>(work: Work<Result>): Promise<Result> {
  let until = performance.now() + shortestSliceMs;
  for (;;) {
    const step = work.next();
    if (step.done) return step.value;
    const pausedAt = performance.now();
    if (pausedAt < until) continue;
    await nextTurn();
    // A busy loop has few turns, so each must get more done.
    const now = performance.now();
    until = now + Math.min(longestSliceMs, Math.max(shortestSliceMs, now - pausedAt));
  }
}

export function atOnce<Result>(work: Work<Result>): Result {
  for (;;) {
    const step = work.next();
    if (step.done) return step.value;
  }
}

/**
 * Makes a function that handles one value at a time. Of those that come meanwhile, only the newest
 * waits. `handle` must not reject.
 */
export function newestOnly<Value>(handle: (value: Value) => Promise<void>): (value: Value) => void {
  let waiting: { readonly value: Value } | null = null;
  let isBusy = false;
  async function work(): Promise<void> {
    isBusy = true;
    while (waiting !== null) {
      const { value } = waiting;
      waiting = null;
      await handle(value);
    }
    isBusy = false;
  }
  return (value) => {
    waiting = { value };
    if (!isBusy) void work();
  };
}
