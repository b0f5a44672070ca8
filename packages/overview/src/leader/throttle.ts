/** Runs are at least this far apart, because thousands of reports may come at once. */
const gapMs = 100;
/**
 * A pause after a run is so many times as long as the run. Together the runs take a twentieth of a
 * core at most.
 */
const idlePerRun = 40;

/**
 * Makes a function that does the work soon. Calls during a run or a pause get one more run
 * together.
 */
export function throttle(work: () => void): () => void {
  let isPlanned = false;
  return () => {
    if (isPlanned) return;
    isPlanned = true;
    setImmediate(() => {
      const from = performance.now();
      work();
      const tookMs = performance.now() - from;
      const again = (): void => {
        isPlanned = false;
        work();
      };
      setTimeout(again, Math.max(gapMs, tookMs * idlePerRun)).unref();
    });
  };
}
