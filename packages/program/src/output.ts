import { fstatSync, writeSync } from "node:fs";
import { hasCode } from "@ringrift/files/internal";
import { errorText } from "@ringrift/protocol/internal";
import { exitCodes } from "./exit-codes.ts";

/** Where nothing could be written, it is tried again after this, to say how much is missing. */
const retryMs = 10_000;
/** A reader that is slow is waited for in such steps, and for so long in all. */
const slowReaderStepMs = 10;
const slowReaderMs = 1_000;
const newline = Buffer.from("\n");

/**
 * Writes lines to a descriptor at once. It drops and counts lines that the descriptor refuses, as
 * on a full disk: a program that watches a host must outlive the host's full disk.
 */
export class Output {
  readonly #descriptor: number;
  readonly #onReturn: (missing: string) => void;
  #dropped = 0;
  #isWhole = true;
  #cause = "";
  /** The last line was written in part: the next one must not continue it. */
  #isCut = false;
  #retry: NodeJS.Timeout | undefined;

  /**
   * `onReturn` gets a sentence on the missing lines, to write it here or elsewhere, once writing
   * works again.
   */
  constructor(descriptor: number, onReturn: (missing: string) => void) {
    this.#descriptor = descriptor;
    this.#onReturn = onReturn;
  }

  /** Nothing was ever dropped. */
  get isWhole(): boolean {
    return this.#isWhole;
  }

  /** A sentence on the missing lines that is not written yet; null when none is missing. */
  get missing(): string | null {
    if (this.#dropped === 0) return null;
    const lines = this.#dropped === 1 ? "1 line" : `${this.#dropped} lines`;
    return `Dropped ${lines} of output: ${this.#cause}.`;
  }

  write(text: string | Uint8Array): void {
    const bytes = Buffer.from(text);
    if (this.#put(bytes)) this.#report();
    else {
      this.#isWhole = false;
      this.#dropped += Math.max(1, bytes.filter((byte) => byte === newline[0]).length);
      this.#retry ??= setTimeout(() => {
        this.#retry = undefined;
        this.#report();
      }, retryMs).unref();
    }
  }

  #report(): void {
    const { missing } = this;
    if (missing === null) return;
    const dropped = this.#dropped;
    this.#dropped = 0;
    this.#onReturn(missing);
    // The sentence itself did not get through.
    if (this.#dropped > 0) this.#dropped = dropped;
  }

  #put(bytes: Buffer): boolean {
    let rest = this.#isCut ? Buffer.concat([newline, bytes]) : bytes;
    // One that did not read the last line is not waited for again.
    let waitMs = this.#dropped === 0 ? slowReaderMs : 0;
    while (rest.length > 0) {
      try {
        const written = writeSync(this.#descriptor, rest);
        rest = rest.subarray(written);
        if (written > 0) this.#isCut = rest.length > 0;
      } catch (error) {
        if (hasCode(error, ["EAGAIN"]) && waitMs > 0) {
          waitMs -= slowReaderStepMs;
          Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, slowReaderStepMs);
          continue;
        }
        this.#cause = errorText(error).replace(/, write$/, "");
        return false;
      }
    }
    return true;
  }
}

/**
 * Lets this process write to its stdout and stderr, also through `console`, when they are files on
 * a full disk. Node's own streams throw then, or keep all that follows in memory. A sentence on
 * stderr says what is missing. A command that ends without an exit code of its own has failed.
 */
export function guardOutput(): void {
  const outputs = [process.stdout, process.stderr].filter(isFile).map((stream) => {
    const output = new Output(stream.fd, (missing) => process.stderr.write(`${missing}\n`));
    stream._write = (chunk: string | Uint8Array, _encoding, done) => {
      output.write(chunk);
      done();
    };
    return output;
  });
  process.once("exit", () => {
    if (outputs.some(({ isWhole }) => !isWhole)) process.exitCode ??= exitCodes.failed;
    for (const { missing } of outputs) if (missing !== null) process.stderr.write(`${missing}\n`);
  });
}

/** Only files get full, not pipes, sockets and terminals. */
function isFile({ fd, isTTY }: NodeJS.WriteStream & { readonly fd: number }): boolean {
  if (isTTY) return false;
  const kind = fstatSync(fd);
  return !kind.isFIFO() && !kind.isSocket();
}
