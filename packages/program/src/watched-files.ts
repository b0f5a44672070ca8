import { readFileSync, type Stats, statSync } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { isDeepStrictEqual } from "node:util";
import type { Logger } from "pino";

const lookEveryMs = 30_000;

/** One for each file; null where it cannot be read, or is no regular file. */
type Contents = readonly (string | null)[];

/**
 * Files that belong together, and that a program reads again when they change. It compares their content: Kubernetes replaces
 * a link above a file, and tells no watcher of the file itself.
 *
 * Make it before the program first reads the files, so that no change is missed.
 */
export class WatchedFiles {
  /** @internal */
  readonly paths: readonly string[];
  /** @internal Called after each reload that a change has caused, with its error if it failed. */
  onResult: (error?: unknown) => void = () => undefined;
  #seen: Contents = [];
  #taken: Contents = [];
  #isLooking = false;
  #isStopped = false;
  #timer: NodeJS.Timeout | undefined;

  /** @param paths A null is a file that is not configured. */
  constructor(paths: readonly (string | null)[]) {
    this.paths = paths.filter((path) => path !== null);
    this.markRead();
  }

  /** For a program that reads the files now: their present content is then no change. */
  markRead(): void {
    this.#taken = this.paths.map(contentNow);
    this.#seen = this.#taken;
  }

  /**
   * Calls `reload` once for each change, and logs what it throws.
   *
   * It looks every 30 s by default. A change counts once two looks in a row find the same content. A file that became
   * empty is refused.
   */
  start(reload: () => void, log: Pick<Logger, "info" | "error">, intervalMs: number = lookEveryMs): void {
    if (this.paths.length === 0) return;
    this.#isStopped = false;
    this.#timer = setInterval(() => this.poll(reload, log), intervalMs).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#isStopped = true;
  }

  /** Polls once, for a caller that has its own timer instead of `start`. Resolves to false if a reload failed. */
  async poll(reload: () => void, log: Pick<Logger, "info" | "error">): Promise<boolean> {
    // One read at a time: a disk that hangs then holds only one of Node's four threads.
    if (this.#isLooking) return true;
    this.#isLooking = true;
    const contents: (string | null)[] = [];
    for (const path of this.paths) contents.push(await content(path));
    this.#isLooking = false;
    // What differs from the last look may still be written.
    const isSettled = isDeepStrictEqual(contents, this.#seen);
    this.#seen = contents;
    const files = this.paths.filter((_, index) => contents[index] !== this.#taken[index]);
    if (!isSettled || files.length === 0 || this.#isStopped) return true;
    this.#taken = contents;
    try {
      // A write to a full disk leaves an empty file, which would be a valid file without rules.
      const empty = files.find((path) => contents[this.paths.indexOf(path)] === "");
      if (empty !== undefined) throw new Error(`The file ${empty} is empty.`);
      reload();
      log.info({ files }, "reloaded the changed files");
      this.onResult();
      return true;
    } catch (error) {
      log.error({ files, err: error }, "reload failed, keeping the previous configuration");
      this.onResult(error);
      return false;
    }
  }
}

/** To read a pipe would take its content away, or wait for ever. */
async function content(path: string): Promise<string | null> {
  try {
    const stats = await stat(path);
    return stats.isFile() ? (stampIfLarge(stats) ?? (await readFile(path, "utf8"))) : null;
  } catch {
    return null;
  }
}

function contentNow(path: string): string | null {
  try {
    const stats = statSync(path);
    return stats.isFile() ? (stampIfLarge(stats) ?? readFileSync(path, "utf8")) : null;
  } catch {
    return null;
  }
}

/** A file above 1 MiB is compared by size and modification time instead of being held in memory. */
function stampIfLarge({ size, mtimeMs }: Stats): string | null {
  return size > 1024 * 1024 ? `${size} ${mtimeMs}` : null;
}
