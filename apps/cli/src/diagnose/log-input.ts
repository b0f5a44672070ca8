import { readSync } from "node:fs";
import { open } from "node:fs/promises";
import { pipeline, Readable } from "node:stream";
import { constants, createGunzip } from "node:zlib";
import { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";
import { RingRiftError } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";

type Chunks = AsyncIterable<Uint8Array>;

const chunkBytes = 256 * 1024;
const headBytes = 8;
/** A log without a line feed in this many bytes is taken to have none. */
const maxFirstLineBytes = 8 * 1024 * 1024;
/** A progress bar starts with a carriage return too, but redraws its line. */
const lineEndingReturn = /\r(?!\n|[^\r]*(?:%\||it \[))/g;

/** Their content would be scanned as binary junk, and pass for a log without errors. */
const otherArchives: Readonly<Record<string, string>> = {
  "28b52ffd": "zstdcat",
  fd377a585a00: "xzcat",
  "425a68393141": "bzcat",
  "504b0304": "unzip -p",
};

/** Reuses one buffer, so that a large file leaves no garbage. */
async function* readFileChunks(path: string): Chunks {
  const file = await open(path);
  try {
    const buffer = Buffer.allocUnsafe(chunkBytes);
    for (let read = await file.read(buffer); read.bytesRead > 0; read = await file.read(buffer))
      yield buffer.subarray(0, read.bytesRead);
  } finally {
    await file.close();
  }
}

/** `process.stdin` allocates every chunk, which nearly doubles the peak memory on a large log. */
async function* readStdinChunks(): Chunks {
  const buffer = Buffer.allocUnsafe(chunkBytes);
  try {
    for (let count = readSync(0, buffer); count > 0; count = readSync(0, buffer))
      yield buffer.subarray(0, count);
  } catch (error) {
    // Only the stream can wait for a non-blocking descriptor.
    if ((error as NodeJS.ErrnoException).code !== "EAGAIN") throw error;
    yield* process.stdin;
  }
}

/** Returns the first bytes, which a pipe can deliver one at a time, and the whole input. */
async function peek(source: Chunks): Promise<{ head: Buffer; chunks: Chunks }> {
  const iterator = source[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < headBytes) {
    const { done, value } = await iterator.next();
    if (done) break;
    head = Buffer.concat([head, value]);
  }
  async function* chunks(): Chunks {
    yield head;
    yield* { [Symbol.asyncIterator]: () => iterator };
  }
  return { head, chunks: chunks() };
}

function gunzip(source: Chunks): Chunks {
  async function* copies(): Chunks {
    for await (const chunk of source) yield Buffer.from(chunk);
  }
  // The log of a killed job often lacks the end of the gzip stream.
  const stream = createGunzip({ finishFlush: constants.Z_SYNC_FLUSH, chunkSize: 64 * 1024 });
  // Errors reach the reader through the stream.
  return pipeline(Readable.from(copies(), { objectMode: false }), stream, () => undefined);
}

async function* toUtf8(source: Chunks, encoding: string): Chunks {
  const decoder = new TextDecoder(encoding);
  for await (const chunk of source) yield Buffer.from(decoder.decode(chunk, { stream: true }));
}

/** In a log without line feeds, carriage returns end the lines. */
async function* withLineFeeds(source: Chunks): Chunks {
  const convert = (bytes: Buffer): Buffer =>
    Buffer.from(bytes.toString("latin1").replace(lineEndingReturn, "\n"), "latin1");
  const held: Buffer[] = [];
  let length = 0;
  let ending: "unknown" | "lf" | "cr" = "unknown";
  for await (const chunk of source) {
    if (ending === "unknown" && chunk.includes(0x0a)) ending = "lf";
    if (ending === "lf") {
      yield* [...held.splice(0), chunk];
      continue;
    }
    held.push(Buffer.from(chunk));
    length += chunk.length;
    if (length > maxFirstLineBytes) ending = "cr";
    if (ending === "cr") yield* held.splice(0).map(convert);
  }
  yield* held.map(convert);
}

async function decode(source: Chunks): Promise<Chunks> {
  const raw = await peek(source);
  const hex = raw.head.toString("hex", 0, headBytes);
  const tool = Object.entries(otherArchives).find(([magic]) => hex.startsWith(magic))?.[1];
  if (tool !== undefined)
    throw new Error(`unsupported compression; use "${tool} FILE | ringrift diagnose -"`);
  const { head, chunks } = hex.startsWith("1f8b08") ? await peek(gunzip(raw.chunks)) : raw;
  const encoding = getBOMEncoding(head);
  return withLineFeeds(encoding === null ? chunks : toUtf8(chunks, encoding));
}

function causeOf(error: unknown): string {
  const causes: Readonly<Record<string, string>> = {
    ENOENT: "no such file",
    EACCES: "permission denied",
    Z_DATA_ERROR: "the gzip data is corrupt",
  };
  return causes[(error as NodeJS.ErrnoException).code ?? ""] ?? errorText(error);
}

export function unreadableLog(name: string, cause: unknown): RingRiftError {
  return new RingRiftError(`Failed to read ${name}: ${causeOf(cause)}`, { code: "LOG_UNREADABLE", cause });
}

/** The traceback in torchrun's `error.json`, which fits in one chunk. Any other content is left as it is. */
function unwrapErrorFile(chunk: Uint8Array): Uint8Array {
  try {
    return Buffer.from(JSON.parse(Buffer.from(chunk).toString()).message.extraInfo.py_callstack.trim());
  } catch {
    return chunk;
  }
}

/** A log as UTF-8, from a file or from `-`. A chunk is valid until the next one. @throws RingRiftError */
export async function* readLog(path: string): Chunks {
  try {
    const chunks = await decode(path === "-" ? readStdinChunks() : readFileChunks(path));
    for await (const chunk of chunks) yield path.endsWith("error.json") ? unwrapErrorFile(chunk) : chunk;
  } catch (cause) {
    throw unreadableLog(path === "-" ? "standard input" : path, cause);
  }
}
