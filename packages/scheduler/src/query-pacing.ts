const jobWaitMs = 3000;

/** The pause after listing all jobs or pods. It limits such queries to about 3% of the scheduler's time. */
export function bulkPauseSeconds(durationSeconds: number): number {
  return Math.min(30 * durationSeconds, 300);
}

/** Undefined if a job query fails or is slow, because neither may delay a drain. The query continues. */
export function unlessSlow<T>(query: Promise<T>, waitMs: number = jobWaitMs): Promise<T | undefined> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, waitMs, undefined);
    void query.then(resolve, () => resolve(undefined)).finally(() => clearTimeout(timer));
  });
}

/** Starts no further query after a failure. */
export async function queryEach<Item, Result>(
  items: readonly Item[],
  concurrency: number,
  query: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let start = 0; start < items.length; start += concurrency)
    results.push(...(await Promise.all(items.slice(start, start + concurrency).map(query))));
  return results;
}
