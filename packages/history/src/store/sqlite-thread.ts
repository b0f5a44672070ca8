import { readFile } from "node:fs/promises";
import { Worker } from "node:worker_threads";
import { errorText } from "@ringrift/protocol/internal";
import type { SqlAnswer, SqlColumns, SqlFailure, SqlOrder } from "./sqlite-worker.ts";

/** A thread that works on one SQLite file. */
export interface SqliteThread {
  /** Settles within the time limit. Orders are carried out one after another. */
  ask(order: SqlOrder): Promise<readonly SqlColumns[] | SqlFailure | ThreadFailure>;
  /** Ends the thread; waits a second for it, since one that a hung disk holds cannot end. */
  stop(): Promise<void>;
}

/** `late`: no answer within the time limit, as from a disk that hangs; `ended`: the thread is not there. */
export interface ThreadFailure {
  readonly kind: "late" | "ended";
  readonly message: string;
}

export interface SqliteThreadOptions {
  /** The program of the thread as text; without it, it is read from the file beside this one. */
  readonly workerSource?: string | undefined;
  readonly timeLimitMs: number;
}

const stopLimitMs = 1000;

export function createSqliteThread({ workerSource, timeLimitMs }: SqliteThreadOptions): SqliteThread {
  const waiting = new Map<number, (result: SqlAnswer["result"] | ThreadFailure) => void>();
  let worker: Promise<Worker> | null = null;
  let running: Worker | null = null;
  let lastId = 0;
  /** Orders that are past their time limit. While there are any, the next ones would only wait behind them. */
  const late = new Set<number>();

  async function start(): Promise<Worker> {
    const source = workerSource ?? (await ownSource());
    const started = new Worker(new URL(`data:text/javascript,${encodeURIComponent(source)}`), {
      name: "history",
      env: {},
      // Node 22 calls its SQLite experimental on the operator's screen.
      execArgv: ["--disable-warning=ExperimentalWarning"],
    });
    running = started;
    started.unref();
    started.on("message", ({ id, result }: SqlAnswer) => settle(id, result));
    // A thread that fails also exits, and the next one may run by then.
    started.on("error", (error) => {
      if (running === started) ended(`the database thread failed: ${errorText(error)}`);
    });
    started.on("exit", () => {
      if (running === started) ended("the database thread exited");
    });
    return started;
  }
  function settle(id: number, result: SqlAnswer["result"] | ThreadFailure): void {
    late.delete(id);
    const answer = waiting.get(id);
    waiting.delete(id);
    answer?.(result);
  }
  function ended(message: string): void {
    worker = null;
    running = null;
    late.clear();
    for (const id of [...waiting.keys()]) settle(id, { kind: "ended", message });
  }

  return {
    ask: async (order) => {
      const message = `disk I/O timed out after ${timeLimitMs / 1000} s`;
      if (late.size > 0) return { kind: "late", message };
      lastId += 1;
      const id = lastId;
      const answer = new Promise<SqlAnswer["result"] | ThreadFailure>((resolve) => waiting.set(id, resolve));
      const limit = setTimeout(() => {
        const tell = waiting.get(id);
        waiting.delete(id);
        late.add(id);
        tell?.({ kind: "late", message });
      }, timeLimitMs);
      try {
        worker ??= start();
        (await worker).postMessage({ id, order });
      } catch (error) {
        ended(errorText(error));
      }
      const result = await answer;
      clearTimeout(limit);
      return result;
    },
    stop: async () => {
      if (worker === null) return;
      const thread = await worker.catch(() => null);
      await settledWithin(Promise.resolve(thread?.terminate()), stopLimitMs);
    },
  };
}

/** From the file beside this one, which is TypeScript where the sources run as they are. */
async function ownSource(): Promise<string> {
  if (!import.meta.url.endsWith(".ts"))
    return await readFile(new URL("./sqlite-worker.js", import.meta.url), "utf8");
  const { stripTypeScriptTypes } = await import("node:module");
  return stripTypeScriptTypes(await readFile(new URL("./sqlite-worker.ts", import.meta.url), "utf8"));
}

/** Waits for `work`, but not longer than this. */
export async function settledWithin(work: Promise<unknown>, limitMs: number): Promise<void> {
  let limit: ReturnType<typeof setTimeout> | undefined;
  const tooLong = new Promise<void>((resolve) => {
    limit = setTimeout(resolve, limitMs);
  });
  await Promise.race([work.catch(() => {}), tooLong]);
  clearTimeout(limit);
}
