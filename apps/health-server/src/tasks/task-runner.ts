import { type Logger, RegularWork } from "@ringrift/program/internal";

/** The shortest interval. Other intervals should be multiples of it. */
export const tickMs = 1000;
const logIntervalMs = 5 * 60_000;

export interface Task {
  /** Starts a run ahead of schedule, unless one is in progress. */
  readonly runNow: () => void;
  /** Counts a failure without logging it: one that is expected, or that the task has already logged. */
  readonly reportFailure: () => void;
}

/** A run lasts until the function returns, or until the promise that it returns settles. */
type TaskFunction = (task: Task) => unknown;

interface TaskOptions {
  /** For a task that the server is useless without: after this many consecutive errors, the error is rethrown. */
  readonly fatalAfterErrors?: number;
}

export interface TaskStats {
  readonly name: string;
  /** Completed runs, including failed ones. */
  readonly runs: number;
  readonly totalSeconds: number;
  readonly failures: number;
  /** The age of the run in progress; 0 if there is none. */
  readonly runningSeconds: number;
}

interface TaskState extends TaskOptions {
  readonly name: string;
  runs: number;
  totalMs: number;
  failures: number;
  consecutiveErrors: number;
  startedAtMs: number | null;
  loggedAtMs: number;
}

/**
 * Runs the server's periodic tasks from one timer. Due tasks start synchronously, in the order of their registration, so each
 * sees the synchronous effects of the earlier ones. No task waits for another, and none overlaps itself.
 */
export class TaskRunner {
  readonly #log: Pick<Logger, "error">;
  readonly #nowMs: () => number;
  readonly #schedule = new RegularWork();
  readonly #tasks = new Map<string, TaskState>();
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  /** @param nowMs A monotonic clock. */
  constructor(log: Pick<Logger, "error">, nowMs: () => number = () => performance.now()) {
    this.#log = log;
    this.#nowMs = nowMs;
  }

  /** Registers a task, which first runs on the next tick. `name` is its metric label. */
  every(name: string, intervalMs: number, run: TaskFunction, options: TaskOptions = {}): Task {
    if (this.#tasks.has(name)) throw new Error(`Task ${name} is already registered.`);
    const state: TaskState = {
      ...options,
      name,
      runs: 0,
      totalMs: 0,
      failures: 0,
      consecutiveErrors: 0,
      startedAtMs: null,
      loggedAtMs: Number.NEGATIVE_INFINITY,
    };
    const task: Task = {
      runNow: () => this.#run(state, () => run(task)),
      reportFailure: () => {
        state.failures += 1;
      },
    };
    this.#tasks.set(name, state);
    // Timer jitter must not make a task with the shortest interval skip a tick.
    this.#schedule.every(intervalMs <= tickMs ? 0 : intervalMs, task.runNow);
    return task;
  }

  /** Runs the first tick before it returns. */
  start(): void {
    this.#timer = setInterval(() => this.tick(), tickMs);
    this.tick();
  }

  tick(): void {
    this.#schedule.run(this.#nowMs());
  }

  /** Does not wait for runs in progress, which may be hung. */
  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#timer);
  }

  isRunning(name: string): boolean {
    return this.#tasks.get(name)?.startedAtMs != null;
  }

  stats(): readonly TaskStats[] {
    return [...this.#tasks.values()].map(({ name, runs, totalMs, failures, startedAtMs }) => ({
      name,
      runs,
      totalSeconds: totalMs / 1000,
      failures,
      runningSeconds: startedAtMs === null ? 0 : (this.#nowMs() - startedAtMs) / 1000,
    }));
  }

  #run(state: TaskState, run: () => unknown): void {
    if (this.#isStopped || state.startedAtMs !== null) return;
    const startedAtMs = this.#nowMs();
    state.startedAtMs = startedAtMs;
    const finish = (consecutiveErrors: number): void => {
      state.startedAtMs = null;
      state.runs += 1;
      state.totalMs += this.#nowMs() - startedAtMs;
      state.consecutiveErrors = consecutiveErrors;
    };
    const fail = (error: unknown): void => {
      finish(state.consecutiveErrors + 1);
      this.#onError(state, error);
    };
    try {
      const result = run();
      if (result instanceof Promise) void result.then(() => finish(0), fail);
      else finish(0);
    } catch (error) {
      fail(error);
    }
  }

  #onError(state: TaskState, error: unknown): void {
    // The shutdown closes the connections and files of runs in progress.
    if (this.#isStopped) return;
    state.failures += 1;
    if (state.consecutiveErrors === state.fatalAfterErrors) throw error;
    if (this.#nowMs() - state.loggedAtMs < logIntervalMs) return;
    state.loggedAtMs = this.#nowMs();
    this.#log.error({ task: state.name, failures: state.failures, err: error }, "periodic task failed");
  }
}
