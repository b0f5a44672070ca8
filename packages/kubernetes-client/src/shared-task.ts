/** Runs at most once at a time. Callers can stop waiting, so a task that hangs forever retains none of them. */
export class SharedTask<T> {
  readonly #task: () => Promise<T>;
  readonly #waiting = new Set<(result: Promise<T>) => void>();
  #isRunning = false;

  constructor(task: () => Promise<T>) {
    this.#task = task;
  }

  /** Starts the task, or joins the current run. Null if the signal aborts first. */
  async run(signal: AbortSignal): Promise<T | null> {
    if (signal.aborted) return null;
    const { promise, resolve } = Promise.withResolvers<T | null>();
    const abort = (): void => resolve(null);
    signal.addEventListener("abort", abort);
    this.#waiting.add(resolve);
    if (!this.#isRunning) void this.#start();
    try {
      return await promise;
    } finally {
      this.#waiting.delete(resolve);
      signal.removeEventListener("abort", abort);
    }
  }

  async #start(): Promise<void> {
    this.#isRunning = true;
    const result = this.#task();
    await Promise.allSettled([result]);
    this.#isRunning = false;
    for (const resolve of this.#waiting) resolve(result);
  }
}
