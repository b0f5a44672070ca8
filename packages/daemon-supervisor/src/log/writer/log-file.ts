import { type FileHandle, mkdir, open, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";
import type { StampedLines } from "../line-stamper.ts";
import { countLines, newline } from "./lines.ts";
import { TextBlocks } from "./text-blocks.ts";

export interface LogFileLimits {
  /** Size at which a file is put aside for a new one. */
  readonly maxBytes: number;
  /** Files kept, the current one included. */
  readonly files: number;
  /** What may wait to be written; beyond it lines are dropped and counted, so that a slow disk costs no memory. */
  readonly waitingBytes: number;
}
/** After a failure the disk is left alone for so long. */
const retryMs = 1_000;
/** What comes within this time is written together. */
const gatherMs = 100;
/** A daemon that wrote less in that time gets its memory anew each time. */
const busyBytes = 64 * 1024;
/** How often it is looked whether somebody has removed the file. */
const lookMs = 1_000;

/** Appends to a file in the background, bounded in memory and on disk, whatever the disk does. */
export class LogFile {
  readonly #path: string;
  #limits: LogFileLimits;
  readonly #onProblem: () => void;
  readonly #waiting = new TextBlocks();
  /** Of them in the middle of being written. */
  #writingBytes = 0;
  #handle: FileHandle | null = null;
  #size = 0;
  #draining: Promise<void> | null = null;
  #gathering: NodeJS.Timeout | undefined;
  #retryAt = 0;
  #lookAt = 0;
  #problem: string | null = null;
  #droppedLines = 0;

  /** `onProblem` is called when `problem` has changed to another one. */
  constructor(path: string, limits: LogFileLimits, onProblem: () => void) {
    this.#path = path;
    this.#limits = limits;
    this.#onProblem = onProblem;
  }

  /** Lines that never reached the disk. */
  get droppedLines(): number {
    return this.#droppedLines;
  }

  /** Why nothing is written at present, null when all is well. */
  get problem(): string | null {
    return this.#problem;
  }

  /** Holds from the next writing on. */
  limit(limits: LogFileLimits): void {
    this.#limits = limits;
  }

  append({ text, lines }: StampedLines): void {
    const waitingBytes = this.#waiting.bytes + this.#writingBytes + text.length;
    if (waitingBytes > this.#limits.waitingBytes || performance.now() < this.#retryAt) {
      this.#droppedLines += lines;
      return;
    }
    this.#waiting.add(text);
    if (waitingBytes > this.#limits.waitingBytes / 4) void this.#write();
    else this.#gathering ??= setTimeout(() => void this.#write(), gatherMs);
  }

  /** Writes what waits, and closes the file until more is appended. */
  async close(): Promise<void> {
    await this.#write();
    await this.#forget();
  }

  async #write(): Promise<void> {
    clearTimeout(this.#gathering);
    this.#gathering = undefined;
    if (this.#waiting.bytes > 0) this.#draining ??= this.#drain();
    await this.#draining;
  }

  async #drain(): Promise<void> {
    let written = 0;
    while (this.#waiting.bytes > 0) {
      const bytes = this.#waiting.take();
      this.#writingBytes = bytes.length;
      let done = 0;
      try {
        while (done < bytes.length) done += await this.#put(bytes.subarray(done));
        this.#problem = null;
      } catch (error) {
        this.#droppedLines += countLines(bytes.subarray(done));
        this.#retryAt = performance.now() + retryMs;
        await this.#forget();
        this.#publish(error instanceof Error ? error.message : String(error));
      }
      this.#writingBytes = 0;
      written += bytes.length;
      this.#waiting.reuse(bytes);
    }
    if (written < busyBytes) this.#waiting.release();
    // At once, and not after the promise: what is appended next needs a new one.
    this.#draining = null;
  }

  /** Writes as many whole lines as the current file has room for, one at least; returns their bytes. */
  async #put(lines: Buffer): Promise<number> {
    const handle = await this.#current();
    const room = this.#limits.maxBytes - this.#size;
    const fits =
      lines.length <= room ? lines.length : lines.subarray(0, Math.max(0, room)).lastIndexOf(newline) + 1;
    if (fits === 0 && this.#size > 0) {
      await this.#rotate();
      return 0;
    }
    const part = lines.subarray(0, fits === 0 ? lines.indexOf(newline) + 1 : fits);
    try {
      for (let rest = part; rest.length > 0; ) rest = rest.subarray((await handle.write(rest)).bytesWritten);
    } catch (error) {
      // Half a line would spoil the next one.
      await handle.truncate(this.#size).catch(() => undefined);
      throw error;
    }
    this.#size += part.length;
    return part.length;
  }

  async #current(): Promise<FileHandle> {
    // A file that was removed still takes lines, but they could not be read any more.
    if (this.#handle !== null && performance.now() > this.#lookAt) {
      this.#lookAt = performance.now() + lookMs;
      if ((await this.#handle.stat()).nlink === 0) {
        await this.#forget();
        this.#publish("the log file was deleted. Starting a new file.");
      }
    }
    if (this.#handle !== null) return this.#handle;
    await mkdir(dirname(this.#path), { recursive: true, mode: 0o700 });
    this.#handle = await open(this.#path, "a", 0o600);
    this.#size = (await this.#handle.stat()).size;
    return this.#handle;
  }

  async #rotate(): Promise<void> {
    await this.#forget();
    for (let age = this.#limits.files - 1; age > 0; age -= 1) {
      const younger = age === 1 ? this.#path : `${this.#path}.${age - 1}`;
      await rename(younger, `${this.#path}.${age}`).catch((error: NodeJS.ErrnoException) => {
        if (error.code !== "ENOENT") throw error;
      });
    }
    if (this.#limits.files === 1) await (await open(this.#path, "w", 0o600)).close();
    await this.#removeOlder();
  }

  /** What is older than all that are kept: the limit may have been higher once. */
  async #removeOlder(): Promise<void> {
    for (let age = this.#limits.files; ; age += 1) {
      try {
        await rm(`${this.#path}.${age}`);
      } catch {
        return;
      }
    }
  }

  async #forget(): Promise<void> {
    const handle = this.#handle;
    this.#handle = null;
    this.#size = 0;
    await handle?.close().catch(() => undefined);
  }

  #publish(problem: string): void {
    if (this.#problem === problem) return;
    this.#problem = problem;
    this.#onProblem();
  }
}
