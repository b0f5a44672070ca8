import { StringDecoder } from "node:string_decoder";
import type { FilePart, FileRange } from "../output/reader-process.ts";

/** Read again each time, to notice a file that was truncated and has grown back. */
const overlapBytes = 32;

export interface NewText {
  readonly text: string;
  /** Whether it does not continue the previous text. */
  readonly followsGap: boolean;
}

/** The read position in a growing file. */
export class FileCursor {
  readonly #decoder = new StringDecoder();
  #offset: number;
  #last: Buffer = Buffer.alloc(0);

  constructor(offset: number) {
    this.#offset = offset;
  }

  range(maxBytes: number): FileRange {
    return { from: this.#offset - this.#last.length, maxBytes };
  }

  /** @param part The result of reading `range`. */
  advance({ start, data }: FilePart): NewText {
    const { length } = this.#last;
    const continues = start === this.#offset - length && this.#last.equals(data.subarray(0, length));
    this.#offset = start + data.length;
    this.#last = Buffer.from(data.subarray(-overlapBytes));
    if (continues) return { text: this.#decoder.write(data.subarray(length)), followsGap: false };
    // A writer that does not append leaves a hole at the start of a truncated file.
    const hole = data.lastIndexOf(0) + 1;
    const isLineStart = start === 0 || hole > 0;
    return { text: (isLineStart ? "\n" : "") + this.#decoder.write(data.subarray(hole)), followsGap: true };
  }
}
