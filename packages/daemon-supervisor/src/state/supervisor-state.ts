import { mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import { type LoadResult, loadFileSync, replaceFile, retryLoad } from "@ringrift/files";
import type { Shape } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import { z } from "zod";
import { daemonMemorySchema } from "../core/daemon-memory.ts";
import { within } from "../deadline.ts";

const run = z.object({
  pid: z.int().min(2),
  startTicks: z.int().min(0),
  token: z.string().min(1).max(300),
  ready: z.boolean(),
  ageMs: z.number().min(0),
});
/** A run as it must be known to adopt it. */
export interface SavedRun extends Shape<typeof run> {}

const stateSchema = z.object({
  schema: z.literal(1),
  bootId: z.string(),
  savedAtMs: z.number(),
  daemons: z.record(
    z.string(),
    z.object({
      memory: daemonMemorySchema,
      run: run.nullable(),
      /** Of the definition that the run was started with. */
      definition: z.string(),
    }),
  ),
});
/** What a supervisor leaves to the next one. */
export interface SupervisorState extends Shape<typeof stateSchema> {}

const parseState = (text: string): SupervisorState => stateSchema.parse(JSON.parse(text));

/** Loads the state and writes the newest one atomically. */
export class SupervisorStateFile {
  readonly #path: string;
  readonly #onProblem: (text: string) => void;
  #writing: Promise<void> | null = null;
  #next: { readonly state: () => SupervisorState | null; readonly tried: PromiseWithResolvers<void> } | null =
    null;
  #hurry: () => void = () => undefined;
  /** What waits is waited for, though something older is still being written. */
  #hurried = false;
  #current: Promise<void> = Promise.resolve();
  #problem = "";
  #closes = false;
  /** Set while the file is unreadable. */
  #cancelLoad: (() => void) | null = null;

  constructor(path: string, onProblem: (text: string) => void) {
    this.#path = path;
    this.#onProblem = onProblem;
  }

  /** Null if the file is absent, corrupt or unreadable. In the last case, `save` is ignored until `onLateLoad`. */
  load(onLateLoad: (state: SupervisorState | null) => void): SupervisorState | null {
    const result = loadFileSync(this.#path, parseState);
    if (result.state !== "unreadable") return this.#stateOf(result);
    this.#onProblem(
      `Failed to read supervisor state file ${this.#path}: ${errorText(result.error)}. All daemons run, including stopped ones, until it is readable.`,
    );
    this.#cancelLoad = retryLoad(this.#path, parseState, (late) => {
      this.#cancelLoad = null;
      onLateLoad(this.#stateOf(late));
    });
    return null;
  }

  #stateOf(result: LoadResult<SupervisorState>): SupervisorState | null {
    if (result.state !== "corrupt") return result.state === "loaded" ? result.value : null;
    const { error, moveError } = result;
    const path = this.#path;
    const why = error instanceof z.ZodError ? z.prettifyError(error).slice(0, 300) : errorText(error);
    this.#onProblem(
      `Moved supervisor state file ${path} to ${path}.bad and reset the restart counts: ${why}`,
    );
    if (moveError !== undefined)
      this.#onProblem(`Failed to rename supervisor state file ${path}: ${errorText(moveError)}`);
    return null;
  }

  /** Writes what `state` returns, if it is not null. Changes that come close together are one. */
  save(state: () => SupervisorState | null): void {
    if (this.#cancelLoad !== null) return;
    this.#next = { state, tried: this.#next?.tried ?? Promise.withResolvers() };
    this.#writing ??= this.#writeAll();
  }

  /** Writes at once what waits. Resolves when the disk has answered, or has taken too long. */
  async flush(): Promise<void> {
    const tried = this.#next?.tried.promise ?? this.#current;
    this.#hurried = this.#next !== null;
    this.#hurry();
    await within(tried, longestFlushMs);
  }

  /** Resolves when all that was asked for has been written, or could not be. */
  async close(): Promise<void> {
    this.#closes = true;
    this.#cancelLoad?.();
    await this.#writing;
  }

  async #writeAll(): Promise<void> {
    while (this.#next !== null) {
      if (!this.#hurried) await this.#pause(gatherMs);
      const { state, tried } = this.#next;
      this.#next = null;
      this.#hurried = false;
      this.#current = tried.promise;
      const refused = await this.#write(state());
      tried.resolve();
      if (refused === null || this.#closes) continue;
      await this.#pause(retryMs);
      this.#next ??= { state: () => refused, tried: Promise.withResolvers() };
    }
    this.#writing = null;
  }

  /** The state that could not be written, null when all is well. */
  async #write(state: SupervisorState | null): Promise<SupervisorState | null> {
    if (state === null) return null;
    try {
      await mkdir(dirname(this.#path), { recursive: true, mode: 0o700 });
      await replaceFile(this.#path, JSON.stringify(state));
      this.#problem = "";
      return null;
    } catch (error) {
      const problem = errorText(error);
      if (problem !== this.#problem) this.#onProblem(`Failed to write supervisor state: ${problem}`);
      this.#problem = problem;
      return state;
    }
  }

  async #pause(ms: number): Promise<void> {
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, ms);
      this.#hurry = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}

/** A crash of many daemons is one writing. */
const gatherMs = 50;
/** A disk that did not take it is left alone for so long. */
const retryMs = 1_000;
/** A disk that hangs must not keep a daemon from being stopped. */
const longestFlushMs = 1_000;
