// Loaded into a program with `--import`: on SIGUSR2 it prints how long the program's event loop was busy without a pause, and in all.
const everyMs = 1;
const pause = new Int32Array(new SharedArrayBuffer(4));

/** The time of other programs on the same core is not in it. The system brings it up to date when the thread pauses. */
function mainThreadMs(): number {
  Atomics.wait(pause, 0, 0, 0.02);
  const used = process.threadCpuUsage();
  return (used.user + used.system) / 1000;
}

/** Since the last signal. */
export interface LoopTurns {
  /** CPU time of the main thread between two turns of a timer. */
  readonly longestMs: number;
  /** The same by the clock, with all that other programs took. */
  readonly longestByClockMs: number;
  /** CPU time of the main thread in all. */
  readonly workMs: number;
}

let longestMs = 0;
let longestByClockMs = 0;
let from = mainThreadMs();
let last = from;
let lastByClock = performance.now();
setInterval(() => {
  const [now, byClock] = [mainThreadMs(), performance.now()];
  longestMs = Math.max(longestMs, now - last);
  longestByClockMs = Math.max(longestByClockMs, byClock - lastByClock - everyMs);
  [last, lastByClock] = [now, byClock];
}, everyMs).unref();

process.on("SIGUSR2", () => {
  const turns: LoopTurns = { longestMs, longestByClockMs, workMs: last - from };
  console.log(`turns ${JSON.stringify(turns)}`);
  [longestMs, longestByClockMs, from] = [0, 0, last];
});
