import { createProgressReader } from "@ringrift/diagnosis/internal";
import type { LogProgress } from "@ringrift/protocol/internal";
import type { RankFile } from "../output/rank-file.ts";
import { type Checkpoint, type DatedProgress, nextDatedProgress } from "./dated-progress.ts";
import { FileCursor, type NewText } from "./file-cursor.ts";
import { withoutRepeatedLines } from "./repeated-lines.ts";

/** Output that accumulated for longer than this has no usable time, except for its last line. */
const datedSeconds = 60;
/** Docker escapes the carriage return. */
const unnamedBar = /(?:\r|\\r)[ \d]{3}%\|/;

interface Stream {
  readonly index: number;
  readonly cursor: FileCursor;
  readAt: number;
}

interface Chunk extends NewText {
  readonly stream: number;
  /** It was written between these times. */
  readonly from: number;
  readonly to: number;
}

export interface LogFollowerOptions {
  readonly nowSeconds: () => number;
  readonly startedAt: number;
  /** Those that the agent saw before it restarted. */
  readonly checkpoints: readonly Checkpoint[];
  /** Whether to ignore what the files already contain. */
  readonly startsAtEnd: boolean;
  /** Called once, if the output has an unnamed progress bar. */
  readonly isTrainer: () => Promise<boolean>;
}

/** Follows the output files of one process. */
export class LogFollower {
  readonly #options: LogFollowerOptions;
  readonly #parser = createProgressReader({ isTrainer: () => this.#isTrainer === true });
  #isTrainer: boolean | undefined;
  readonly #streams = new Map<RankFile, Stream>();
  #progress: DatedProgress;
  #polling: Promise<void> | null = null;

  constructor(options: LogFollowerOptions) {
    this.#options = options;
    this.#progress = { printed: null, log: null, advances: [], checkpoints: options.checkpoints };
  }

  get log(): LogProgress | null {
    const { log } = this.#progress;
    return log && { ...log, ...this.#parser.position() };
  }

  get hasOpenFile(): boolean {
    return this.#streams.size > 0;
  }

  /** Reads up to `maxBytes` of each file's new output, unless the last poll is still running. */
  poll(files: readonly RankFile[], maxBytes: number): Promise<void> {
    this.#polling ??= this.#readAll(files, maxBytes).finally(() => {
      this.#polling = null;
    });
    return this.#polling;
  }

  /** Reads the rest after the process has exited at `exitedAt`. */
  async finish(files: readonly RankFile[], maxBytes: number, exitedAt: number): Promise<void> {
    await this.#polling;
    await this.#readAll(files, maxBytes, exitedAt);
  }

  async #readAll(files: readonly RankFile[], maxBytes: number, exitedAt?: number): Promise<void> {
    for (const file of this.#streams.keys()) if (!files.includes(file)) this.#streams.delete(file);
    const read = await Promise.all(files.map((file) => this.#read(file, maxBytes, exitedAt)));
    const chunks = read.filter((chunk) => chunk !== null).sort((a, b) => a.to - b.to);
    const newest = chunks.at(-1);
    if (newest === undefined) return;
    if (
      this.#isTrainer === undefined &&
      this.log?.step == null &&
      chunks.some(({ text }) => unnamedBar.test(text))
    )
      this.#isTrainer = await this.#options.isTrainer();
    // tee writes the same text to several files.
    const isCopy = ({ text, stream }: Chunk): boolean =>
      chunks.some((other) => (other.text === text ? other.stream < stream : other.text.includes(text)));
    const isDated = chunks.every(({ from, to }) => to - from <= datedSeconds);
    const isFirst = this.#progress.log === null;
    const originals = chunks.filter((chunk) => !isCopy(chunk));
    for (const chunk of chunks) {
      if (originals.includes(chunk)) this.#push(chunk, !isDated && chunk === originals.at(-1));
      else this.#parser.skip(chunk.stream);
    }
    this.#date(newest.to);
    // The agent did not see the steps of the first read being made.
    if (isFirst && this.log !== null)
      this.#progress = { ...this.#progress, log: { ...this.log, advanced: 0 } };
  }

  #push({ text, followsGap, stream }: Chunk, datesOnlyLastLine: boolean): void {
    if (followsGap) this.#parser.skip(stream);
    if (!datesOnlyLastLine) {
      const { printed } = this.#progress;
      // Epoch lengths and invalid losses are counted line by line.
      const isSteady = printed?.epoch === null && printed.step !== null && typeof printed.loss !== "string";
      this.#parser.push(isSteady ? withoutRepeatedLines(text) : text, stream);
      return;
    }
    const lines = text.trimEnd();
    const lastLine = Math.max(lines.lastIndexOf("\n"), lines.lastIndexOf("\r")) + 1;
    this.#parser.push(text.slice(0, lastLine), stream);
    this.#date(null);
    this.#parser.push(text.slice(lastLine), stream);
  }

  #date(at: number | null): void {
    const printed = this.#parser.current();
    this.#progress =
      printed === null
        ? { ...this.#progress, printed, log: null }
        : nextDatedProgress(this.#progress, printed, at);
  }

  async #read(file: RankFile, maxBytes: number, exitedAt: number | undefined): Promise<Chunk | null> {
    const stream = this.#streams.get(file) ?? (await this.#open(file));
    if (stream === null) return null;
    const range = stream.cursor.range(maxBytes);
    const part = await file.read(exitedAt === undefined ? range : { ...range, to: await file.end() });
    // After the exit, only another attempt can have truncated it.
    if (part === null || (exitedAt !== undefined && part.size < range.from)) return null;
    const [from, now] = [stream.readAt, this.#options.nowSeconds()];
    stream.readAt = now;
    const added = stream.cursor.advance(part);
    if (added.text === "" && !added.followsGap) {
      if (exitedAt === undefined) await file.checkRotation();
      return null;
    }
    // A file server's clock can be wrong.
    const modifiedAt = now - (Date.now() / 1000 - part.modifiedAt);
    return {
      ...added,
      stream: stream.index,
      from,
      to: Math.min(exitedAt ?? now, Math.max(from, modifiedAt)),
    };
  }

  async #open(file: RankFile): Promise<Stream | null> {
    const { startsAtEnd, startedAt } = this.#options;
    const offset = await file.start(startsAtEnd);
    if (offset === null) return null;
    const taken = [...this.#streams.values()].map(({ index }) => index);
    let index = 0;
    while (taken.includes(index)) index += 1;
    const stream = { index, cursor: new FileCursor(offset), readAt: this.log?.stepAt ?? startedAt };
    this.#streams.set(file, stream);
    return stream;
  }
}
