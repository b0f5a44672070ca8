// core: pure

export interface Line {
  /** Without the line feed. */
  readonly text: string;
  /** The line exceeds the limit. `text` is its beginning, and the rest is skipped. */
  readonly isTruncated: boolean;
}

/** Splits a UTF-8 stream at line feeds, in bounded memory. A chunk can end anywhere, even within a character. */
export class LineSplitter {
  readonly #decoder = new TextDecoder();
  readonly #maxLength: number;
  /** Null while the rest of a truncated line is skipped. */
  #pending: string | null = "";

  constructor(maxLength: number = Number.POSITIVE_INFINITY) {
    this.#maxLength = maxLength;
  }

  /** The lines that this chunk completes or takes beyond the limit. */
  push(chunk: Uint8Array | string): Line[] {
    const pieces = (typeof chunk === "string" ? chunk : this.#decoder.decode(chunk, { stream: true })).split(
      "\n",
    );
    const lines: Line[] = [];
    for (const [index, piece] of pieces.entries()) {
      if (index > 0) {
        if (this.#pending !== null) lines.push({ text: this.#pending, isTruncated: false });
        this.#pending = "";
      }
      if (this.#pending === null) continue;
      this.#pending += piece;
      if (this.#pending.length <= this.#maxLength) continue;
      lines.push({ text: this.#pending.slice(0, this.#maxLength), isTruncated: true });
      this.#pending = null;
    }
    return lines;
  }

  /** The last line of a stream, if it has no line feed. */
  end(): Line[] {
    return this.#pending ? [{ text: this.#pending, isTruncated: false }] : [];
  }
}
