import { closeSync, openSync, read } from "node:fs";

const patienceMs = 1000;
const mostWaits = 5;
/** The modules of a supercomputer fill an environment with long lists of paths. */
const mostBytes = 128 * 1024;

/** Reads texts that processes keep in their own memory: command lines and environments. */
export interface MemoryTextReader {
  /**
   * Such files of procfs by path, each cut at 128 KiB, and empty where it may not be read. The rest is left out after a
   * second without any answer, because one of them hangs, and after five seconds in all.
   */
  read(paths: readonly string[]): Promise<ReadonlyMap<string, string>>;
}

/**
 * The kernel locks the memory of a process for such a read. Where a hung driver holds the lock, the read never ends: it waits in
 * a thread, and no second one is started.
 */
export function createMemoryTextReader(): MemoryTextReader {
  let buffer: Buffer | null = null;
  let isReading = false;

  /** Empty for a process of another user, and for one that has just ended. */
  function readOne(path: string): Promise<string> {
    buffer ??= Buffer.allocUnsafeSlow(mostBytes);
    const into = buffer;
    return new Promise((resolve) => {
      let file: number;
      try {
        file = openSync(path, "r");
      } catch {
        return resolve("");
      }
      // Only the read itself can hang, so that the rest need not go through a thread.
      read(file, into, 0, mostBytes, null, (error, bytesRead) => {
        closeSync(file);
        resolve(error === null ? into.toString("utf8", 0, bytesRead) : "");
      });
    });
  }

  async function readAll(paths: readonly string[], texts: Map<string, string>): Promise<void> {
    isReading = true;
    for (const path of paths) texts.set(path, await readOne(path));
    isReading = false;
  }

  return {
    async read(paths) {
      const texts = new Map<string, string>();
      if (isReading) return texts;
      const all = readAll(paths, texts);
      // A busy machine reads slowly, but reads on.
      for (let waits = 0, before = -1; isReading && texts.size > before && waits < mostWaits; waits += 1) {
        before = texts.size;
        await within(patienceMs, all);
      }
      return texts;
    },
  };
}

/** Waits for the promise, but no longer than `ms`. */
export async function within(ms: number, promise: Promise<unknown>): Promise<void> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const late = new Promise<void>((resolve) => {
    timer = setTimeout(resolve, ms);
  });
  await Promise.race([promise, late]);
  clearTimeout(timer);
}
