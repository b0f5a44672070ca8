import type { KnownStart, ListedEvent } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import { appendSteps, eventsPerOrder } from "./event-table.ts";
import { growthSteps, layoutIn, layoutStep } from "./growth.ts";
import { HistoryError } from "./history-error.ts";
import type { HistoryFile } from "./history-file.ts";
import { type HistoryMinute, minuteSteps } from "./minute-table.ts";
import type { RecentEvents } from "./recent-events.ts";
import { settledWithin } from "./sqlite-thread.ts";
import type { SqlStep } from "./sqlite-worker.ts";

/** Writes what it is given, one order at a time, and keeps it while the file cannot be written. */
export interface HistoryWriter {
  append(events: readonly ListedEvent[], starts: readonly KnownStart[]): void;
  addMinute(minute: HistoryMinute): void;
  /** Something else could not use the file. Writes tell when that is over. */
  failed(error: unknown): void;
  /** Resolves when nothing waits, or when a write has failed. */
  written(): Promise<void>;
  /** A sentence for people; null while all can be stored. */
  problem(): string | null;
  /** Tries once more to write what waits, for 3 s at most. */
  close(): Promise<void>;
}

export interface HistoryWriterOptions {
  readonly file: HistoryFile;
  readonly recent: RecentEvents;
  readonly replica?: { readonly isPending: boolean; save(): Promise<void> } | undefined;
  readonly retryMs: number;
  readonly onProblem: (problem: string) => void;
  /** Called after each time that everything was written. */
  readonly onWritten: () => void;
}

/** Half an hour of 2,000 nodes takes 2 MB. */
const minutesLimit = 30;
/** Waiting minutes of a small cluster are written together. */
const rowsPerOrder = 2000;
/** A program that stops does not wait longer for its last events. */
const lastWritesMs = 3000;

export function createHistoryWriter(options: HistoryWriterOptions): HistoryWriter {
  const { file, recent, replica, retryMs, onProblem, onWritten } = options;
  const bounds = new Map<string, KnownStart>();
  const minutes: HistoryMinute[] = [];
  let droppedMinutes = 0;
  let failure: string | null = null;
  let writing: Promise<void> | null = null;
  let retry: ReturnType<typeof setTimeout> | undefined;
  let isClosed = false;

  function start(): void {
    if (!isClosed && retry === undefined) writing ??= write();
  }

  async function write(): Promise<void> {
    // What else is appended in this turn goes with it.
    await new Promise((resolve) => setImmediate(resolve));
    try {
      do {
        await replica?.save();
        await writeEvents();
        await writeMinutes();
      } while (recent.waiting > 0 || bounds.size > 0 || minutes.length > 0);
      // Nothing waited, but the file could not be opened or read: is that over?
      if (failure !== null) await run([], () => {});
      onWritten();
    } catch (error) {
      failed(error);
    }
    writing = null;
  }

  async function writeEvents(): Promise<void> {
    const events = recent.next(eventsPerOrder);
    if (events.length === 0 && bounds.size === 0) return;
    // A bound holds once all events are stored that came before it.
    const starts = events.length < recent.waiting ? [] : [...bounds.values()].slice(0, eventsPerOrder);
    const limited = starts.map((known) => recent.limited(known));
    const now = Date.now() / 1000;
    const lacksEvents = replica?.isPending ?? file.lacksEvents();
    await run(appendSteps({ events, starts: limited, now, lacksEvents }), () => recent.refuse(events));
    recent.stored(events);
    for (const known of starts) if (bounds.get(keyOf(known)) === known) bounds.delete(keyOf(known));
  }

  async function writeMinutes(): Promise<void> {
    let rows = 0;
    const next = minutes.filter(({ nodes }, index) => {
      rows += nodes.length;
      return index === 0 || rows <= rowsPerOrder;
    });
    if (next.length === 0) return;
    const [columns] = await file.run([layoutStep]);
    await run([...growthSteps(layoutIn(columns)), ...next.flatMap(minuteSteps)], () => {
      droppedMinutes += next.length;
    });
    for (const minute of next) if (minutes[0] === minute) minutes.shift();
  }

  /** What can never be stored is given up, so that the rest does not wait behind it. */
  async function run(steps: readonly SqlStep[], giveUp: () => void): Promise<void> {
    try {
      await file.run(steps);
    } catch (error) {
      if (!(error instanceof HistoryError && error.code === "HISTORY_REFUSED")) throw error;
      giveUp();
      onProblem(sentenceOf(error));
      return;
    }
    if (failure === null) return;
    failure = null;
    if (recent.dropped + droppedMinutes > 0) onProblem(`History writes have resumed. ${lost()}`);
  }

  function failed(error: unknown): void {
    if (isClosed) return;
    // That a new file took the place of another one has been said already.
    if (!(error instanceof HistoryError && error.code === "HISTORY_REPLACED")) {
      const isFirst = failure === null;
      failure = sentenceOf(error);
      if (isFirst) onProblem(failure);
    }
    // Repeated failures must not postpone the retry.
    retry ??= setTimeout(() => {
      retry = undefined;
      start();
    }, retryMs).unref();
  }

  async function writeOnceMore(): Promise<void> {
    await writing;
    clearTimeout(retry);
    retry = undefined;
    start();
    await writing;
  }

  function lost(): string {
    return `Dropped because the queue was full: ${recent.dropped} events, ${droppedMinutes} minutes of metrics.`;
  }

  return {
    append: (events, starts) => {
      if (isClosed) return;
      recent.add(events);
      for (const known of starts) bounds.set(keyOf(known), known);
      start();
    },
    addMinute: (minute) => {
      if (isClosed) return;
      minutes.push({ ...minute, nodes: [...minute.nodes], nodeValues: copied(minute.nodeValues) });
      if (minutes.length > minutesLimit) {
        minutes.shift();
        droppedMinutes += 1;
      }
      start();
    },
    failed,
    written: async () => {
      await writing;
    },
    problem: () => {
      if (failure === null) return null;
      const waits = `${recent.waiting} events are buffered in memory.`;
      return [failure, waits, ...(recent.dropped + droppedMinutes > 0 ? [lost()] : [])].join(" ");
    },
    close: async () => {
      await settledWithin(writeOnceMore(), lastWritesMs);
      isClosed = true;
      clearTimeout(retry);
    },
  };
}

function keyOf({ emitter, start }: KnownStart): string {
  return `${start} ${emitter}`;
}

function copied(values: HistoryMinute["nodeValues"]): HistoryMinute["nodeValues"] {
  return Object.fromEntries(Object.entries(values).map(([name, list]) => [name, list.slice()]));
}

function sentenceOf(error: unknown): string {
  return error instanceof HistoryError ? `${error.message} ${error.nextStep}` : errorText(error);
}
