import { dirname } from "node:path";
import { type LoadResult, loadFileSync, replaceFile, retryLoad } from "@ringrift/files";
import { errorText } from "@ringrift/protocol/internal";
import { z } from "zod";
import type { Clock } from "./clock.ts";
import { moveTimes, secondsBetween } from "./clock-reading.ts";
import { makeDataFolder } from "./data-folder.ts";

export interface StateFile<Value> {
  /**
   * What an earlier run saved; null if the file is absent, corrupt or unreadable. An unreadable file is retried, and
   * nothing is saved until it has been loaded.
   *
   * @param onLateLoad Receives the content if a retry finds any, and must merge it and save the result. Without it,
   *   saving stays suspended until the next `load`.
   */
  load(onLateLoad?: (saved: Value) => void): Value | null;
  /** Saves soon, and of several waiting values the last one. Never throws or waits. */
  save(value: Value): void;
  /** Why saving is suspended, or why the last write failed; otherwise null. */
  problem(): string | null;
  /** Resolves once everything is written that can be. */
  flushed(): Promise<void>;
}

export interface RetriedStateFile<Value> extends StateFile<Value> {
  /** Why the saved content is still unknown; otherwise null. */
  readProblem(): string | null;
}

export interface StateFileOptions<Value> {
  /** Of the value; a file of another shape counts as damaged. */
  readonly schema: z.ZodType<Value>;
  /** By which the times in the value are meant. */
  readonly clock: Pick<Clock, "read">;
  /** The fields that hold a time. They come back with the same age, whatever the clock did. */
  readonly times: readonly string[];
  /** `load` reports lost content. `save` reports the start of a period in which nothing can be saved. */
  readonly onProblem: (problem: string, during: "load" | "save") => void;
}

/** A write that failed is tried again after this, as long as it fails. */
const retryMs = 10_000;

/**
 * A small JSON file that persists state across restarts. A crash leaves the old or the new content.
 * A corrupt file is moved to `PATH.bad`.
 */
export function createStateFile<Value extends object>(
  path: string,
  options: StateFileOptions<Value>,
): RetriedStateFile<Value> {
  const { clock, onProblem } = options;
  let waiting: { readonly text: string } | null = null;
  let writing: Promise<void> | null = null;
  let failure: string | null = null;
  let readProblem: string | null = null;
  let cancelLoad: (() => void) | undefined;
  let retry: ReturnType<typeof setTimeout> | undefined;

  async function write(): Promise<void> {
    while (waiting !== null) {
      const next = waiting;
      waiting = null;
      try {
        await makeDataFolder(dirname(path));
        await replaceFile(path, next.text);
        failure = null;
      } catch (error) {
        const isFirst = failure === null;
        failure = `Failed to write ${path}: ${errorText(error)}.`;
        if (isFirst) onProblem(failure, "save");
        waiting ??= next;
        clearTimeout(retry);
        retry = setTimeout(start, retryMs).unref();
        break;
      }
    }
    writing = null;
  }
  function start(): void {
    if (readProblem === null && waiting !== null) writing ??= write();
  }

  function load(onLateLoad?: (saved: Value) => void): Value | null {
    const parse = (text: string): Value => parseState(text, options);
    cancelLoad?.();
    const result = loadFileSync(path, parse);
    if (result.state !== "unreadable") return finishLoad(result);
    readProblem = `Failed to read ${path}: ${errorText(result.error)}. Changes are not saved until it has been loaded.`;
    onProblem(readProblem, "save");
    cancelLoad = retryLoad(path, parse, (late) => {
      if (late.state === "loaded" && onLateLoad === undefined) return;
      const saved = finishLoad(late);
      if (saved !== null) onLateLoad?.(saved);
    });
    return null;
  }
  function finishLoad(result: LoadResult<Value>): Value | null {
    if (result.state === "corrupt") {
      onProblem(`Ignoring corrupt file ${path}: ${reasonOf(result.error)}.`, "load");
      if (result.moveError !== undefined)
        onProblem(`Failed to preserve ${path} as ${path}.bad: ${errorText(result.moveError)}.`, "save");
    }
    // The waiting value was computed without the saved one.
    if (readProblem !== null && result.state === "loaded") waiting = null;
    readProblem = null;
    start();
    return result.state === "loaded" ? result.value : null;
  }

  return {
    load,
    readProblem: () => readProblem,
    save: (value) => {
      waiting = { text: JSON.stringify({ ...value, clock: clock.read() }) };
      start();
    },
    problem: () => readProblem ?? failure,
    flushed: async () => {
      await writing;
    },
  };
}

const readingSchema = z.object({
  now: z.number(),
  wall: z.number(),
  uptime: z.number(),
  boot: z.string().nullable(),
});
/** Files of earlier versions have no clock: their times are taken as they stand. */
const savedSchema = z.looseObject({ clock: readingSchema.optional() });

function parseState<Value>(text: string, { schema, clock, times }: StateFileOptions<Value>): Value {
  const saved = savedSchema.parse(JSON.parse(text));
  const now = clock.read();
  const movedBy =
    saved.clock === undefined ? 0 : now.now - secondsBetween(saved.clock, now) - saved.clock.now;
  return schema.parse(moveTimes(saved, times, movedBy));
}

function reasonOf(error: unknown): string {
  const issue = error instanceof z.ZodError ? error.issues[0] : undefined;
  return issue === undefined ? errorText(error) : `${issue.path.join(".") || "(root)"}: ${issue.message}`;
}
