/** The end of a log's training output. Parsing a whole log would be 20 times slower than scanning it. */
export interface LogTail {
  /** Long stretches without progress, such as a flood of errors, are left out. */
  push(chunk: Uint8Array, hasProgress: boolean): void;
  /** Returns the text from the start of a line, and empties the tail. */
  take(): string;
}

const lineFeed = 10;

export function createLogTail(maxBytes: number): LogTail {
  let buffer = Buffer.alloc(0);
  let length = 0;
  /** The end of the last chunk with progress. */
  let progressEnd = 0;

  function remove(from: number, to: number): void {
    buffer.copyWithin(from, to, length);
    length -= to - from;
  }

  function makeRoom(): void {
    if (length - progressEnd > maxBytes) {
      const used = buffer.subarray(0, length);
      const [first, last] = [used.indexOf(lineFeed, progressEnd), used.lastIndexOf(lineFeed)];
      if (first >= 0) remove(first, last);
    }
    // The extra byte makes take() discard the cut line.
    const excess = Math.max(0, progressEnd - maxBytes - 1, length - 2 * maxBytes);
    remove(0, excess);
    if (excess > 0) progressEnd = maxBytes + 1;
  }

  return {
    push(chunk, hasProgress) {
      if (length > 4 * maxBytes) makeRoom();
      if (length + chunk.length > buffer.length)
        buffer = Buffer.concat([buffer], 4 * maxBytes + chunk.length);
      buffer.set(chunk, length);
      length += chunk.length;
      if (hasProgress) progressEnd = length;
    },
    take() {
      const text = buffer.toString("utf8", Math.max(0, progressEnd - maxBytes - 1), length);
      const isCut = progressEnd > maxBytes;
      [length, progressEnd] = [0, 0];
      return isCut ? text.replace(/^[^\r\n]*/, "") : text;
    },
  };
}
