import { readFileSync, renameSync, rmSync } from "node:fs";
import { open, rename } from "node:fs/promises";
import { dirname } from "node:path";
import { errorText } from "@ringrift/protocol";
import { z } from "zod";
import type { Clock } from "./clock.ts";
import { moveTimes, secondsBetween } from "./clock-reading.ts";
import { makeDataFolder } from "./data-folder.ts";

export interface StateFile<Value> {
  /** What an earlier run saved; null where there is none, or it cannot be read. */
  load(): Value | null;
  /** Saves soon, and of several waiting values the last one. Never throws or waits. */
  save(value: Value): void;
  /** Why the last write failed; null when it did not. */
  problem(): string | null;
  /** Resolves once everything is written that can be. */
  flushed(): Promise<void>;
}

export interface StateFileOptions<Value> {
  /** Of the value; a file of another shape counts as damaged. */
  readonly schema: z.ZodType<Value>;
  /** By which the times in the value are meant. */
  readonly clock: Pick<Clock, "read">;
  /** The fields that hold a time. They come back with the same age, whatever the clock did. */
  readonly times: readonly string[];
  /** Gets a sentence for people, for a damaged file and for the first of several failed writes. */
  readonly onProblem: (problem: string, during: "load" | "save") => void;
}

/** A write that failed is tried again after this, as long as it fails. */
const retryMs = 10_000;

/**
 * A small JSON file that a program remembers things in. A crash leaves the old or the new content.
 * A file that cannot be read is kept as `PATH.bad`, and the program starts without it.
 */
export function createStateFile<Value extends object>(
  path: string,
  options: StateFileOptions<Value>,
): StateFile<Value> {
  const { clock, onProblem } = options;
  let waiting: { readonly text: string } | null = null;
  let writing: Promise<void> | null = null;
  let failure: string | null = null;
  let retry: ReturnType<typeof setTimeout> | undefined;

  async function write(): Promise<void> {
    while (waiting !== null) {
      const next = waiting;
      waiting = null;
      try {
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
    writing ??= write();
  }

  return {
    load: () => load(path, options),
    save: (value) => {
      waiting = { text: JSON.stringify({ ...value, clock: clock.read() }) };
      start();
    },
    problem: () => failure,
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
/** No such file, or a file where a folder should be. */
const absent: ReadonlySet<unknown> = new Set(["ENOENT", "ENOTDIR"]);
/** Files of earlier versions have no clock: their times are taken as they stand. */
const savedSchema = z.looseObject({ clock: readingSchema.optional() });

function load<Value>(
  path: string,
  { schema, clock, times, onProblem }: StateFileOptions<Value>,
): Value | null {
  try {
    const saved = savedSchema.parse(JSON.parse(readFileSync(path, "utf8")));
    const now = clock.read();
    const movedBy =
      saved.clock === undefined ? 0 : now.now - secondsBetween(saved.clock, now) - saved.clock.now;
    return schema.parse(moveTimes(saved, times, movedBy));
  } catch (error) {
    if (error instanceof Error && "code" in error && absent.has(error.code)) return null;
    onProblem(`Ignoring unreadable file ${path}: ${reasonOf(error)}.`, "load");
    setAside(path, onProblem);
    return null;
  }
}

function reasonOf(error: unknown): string {
  const issue = error instanceof z.ZodError ? error.issues[0] : undefined;
  return issue === undefined ? errorText(error) : `${issue.path.join(".") || "(root)"}: ${issue.message}`;
}

/** The next save would else write over it. */
function setAside(path: string, onProblem: StateFileOptions<never>["onProblem"]): void {
  try {
    rmSync(`${path}.bad`, { recursive: true, force: true });
    renameSync(path, `${path}.bad`);
  } catch (error) {
    onProblem(`Failed to preserve ${path} as ${path}.bad: ${errorText(error)}.`, "save");
  }
}

async function replaceFile(path: string, text: string): Promise<void> {
  await makeDataFolder(dirname(path));
  const next = `${path}.next`;
  const file = await open(next, "w", 0o600);
  try {
    await file.writeFile(text);
    await file.sync();
  } finally {
    await file.close();
  }
  await rename(next, path);
}
