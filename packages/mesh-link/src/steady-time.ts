import { uptime } from "node:os";
import { createSteadyClock, steadyNow } from "@ringrift/consensus/internal";

/** Half the resolution of the uptime. */
const reuseMs = 5;

/**
 * A clock for leases, milliseconds: monotonic, and on Linux it counts the time that the machine slept. Elsewhere the
 * uptime is too coarse or follows the wall clock, and sleep goes unseen.
 */
export function steadyTime(): () => number {
  const monotonic = (): number => performance.now();
  if (process.platform !== "linux") return monotonic;
  const uptimeMs = (): number => uptime() * 1000;
  const clock = createSteadyClock(monotonic(), uptimeMs());
  let read = { at: Number.NEGATIVE_INFINITY, wallMs: 0 };
  return () => {
    const at = monotonic();
    const wallMs = Date.now();
    // The uptime is read from a file, and each tick calls this many times. Sleep advances the wall clock too.
    if (at - read.at < reuseMs && Math.abs(wallMs - read.wallMs) < reuseMs) return at + clock.sleptMs;
    read = { at, wallMs };
    return steadyNow(clock, at, uptimeMs());
  };
}
