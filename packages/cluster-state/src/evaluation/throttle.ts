/** The minimum interval between runs, because thousands of reports may arrive at once. */
const minIntervalMs = 100;
/** The idle time after a run, as a multiple of its duration. Limits the runs to 5% of a core in total. */
const idleFactor = 40;

/**
 * Returns a function that schedules `work`. Calls during a run or the idle time coalesce into one more run.
 */
export function throttle(work: () => void): () => void {
  let isScheduled = false;
  return () => {
    if (isScheduled) return;
    isScheduled = true;
    setImmediate(() => {
      const from = performance.now();
      work();
      const tookMs = performance.now() - from;
      const again = (): void => {
        isScheduled = false;
        work();
      };
      setTimeout(again, Math.max(minIntervalMs, tookMs * idleFactor)).unref();
    });
  };
}
