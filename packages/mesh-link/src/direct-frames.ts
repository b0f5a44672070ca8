import { isUtf8 } from "node:buffer";
import type { Duplex } from "node:stream";
import type { WebSocket } from "ws";

/** Receives what the WebSocket would otherwise emit. `text` is null for an empty ping. */
type DirectListener = (text: string | null, bytes: number) => void;

/** Private fields of `ws`. If an update renames one, the library handles everything, and a test fails. */
interface Internals {
  readonly _socket?: Duplex | null;
  readonly _receiver?: {
    readonly _state?: number;
    readonly _bufferedBytes?: number;
    readonly _fragmented?: number;
    readonly writableLength: number;
  } | null;
}

// Header bytes from RFC 6455, section 5.2.
const finalText = 0x81;
const finalPing = 0x89;
const masked = 0x80;
const twoByteLength = 126;
const maskBytes = 4;

const maxDirectBytes = 0xffff;

const unmaskedWords = new Int32Array((maxDirectBytes + 1) / maskBytes);
const unmasked = Buffer.from(unmaskedWords.buffer);

/**
 * Reads the usual frames of an accepted WebSocket without the streams of Node.js and `ws`, which cost a
 * server more than the frames' contents: each agent sends four tiny ones per second.
 *
 * Only complete, valid text frames and empty pings go to `listener`. From any other frame on, the library
 * gets the rest of the chunk, so it still handles all fragments, limits and errors, in the same order.
 * The WebSocket must not be paused later, and its `maxPayload` must be at least 64 KiB.
 */
export function readDirectly(webSocket: WebSocket, listener: DirectListener): void {
  const socket = (webSocket as Internals)._socket;
  if (socket == null) return;
  const { push } = socket;
  let isDirect = false;
  socket.push = (chunk: unknown, encoding?: BufferEncoding): boolean => {
    isDirect ||= isBetweenMessages(webSocket);
    let rest = chunk;
    if (isDirect && chunk instanceof Buffer) {
      const end = readFrames(chunk, listener);
      if (end === chunk.length) return true;
      rest = chunk.subarray(end);
    }
    isDirect = false;
    return push.call(socket, rest, encoding);
  };
}

function isBetweenMessages(webSocket: WebSocket): boolean {
  const { _socket: socket, _receiver: receiver } = webSocket as Internals;
  return (
    webSocket.readyState === webSocket.OPEN &&
    socket?.readableLength === 0 &&
    receiver?.writableLength === 0 &&
    receiver._state === 0 &&
    receiver._bufferedBytes === 0 &&
    receiver._fragmented === 0
  );
}

/** Returns the number of bytes consumed. */
function readFrames(chunk: Buffer, listener: DirectListener): number {
  let at = 0;
  while (at + 2 + maskBytes <= chunk.length) {
    const shortLength = (chunk[at + 1] as number) - masked;
    const isPing = chunk[at] === finalPing && shortLength === 0;
    if (!isPing && (chunk[at] !== finalText || shortLength < 0 || shortLength > twoByteLength)) break;
    const isLong = shortLength === twoByteLength;
    const bytes = isLong ? chunk.readUInt16BE(at + 2) : shortLength;
    const start = at + (isLong ? 4 : 2) + maskBytes;
    if (start + bytes > chunk.length) break;
    const text = isPing ? null : unmaskText(chunk, start, bytes);
    if (text === undefined) break;
    listener(text, bytes);
    at = start + bytes;
  }
  return at;
}

/** Undefined for invalid UTF-8. Leaves `chunk` unchanged. */
function unmaskText(chunk: Buffer, start: number, bytes: number): string | undefined {
  // Four bytes at a time, in the machine's byte order.
  for (let index = 0; index < maskBytes; index += 1)
    unmasked[index] = chunk[start - maskBytes + index] as number;
  const mask = unmaskedWords[0] as number;
  chunk.copy(unmasked, 0, start, start + bytes);
  for (let word = 0; word * maskBytes < bytes; word += 1)
    unmaskedWords[word] = (unmaskedWords[word] as number) ^ mask;
  const text = unmasked.toString("utf8", 0, bytes);
  return !text.includes("\ufffd") || isUtf8(unmasked.subarray(0, bytes)) ? text : undefined;
}

let lastSent = { text: "", frame: textFrame("") };

/**
 * Returns the equivalent of `send` for an accepted WebSocket without compression. A text that goes to
 * thousands of peers in a row is framed once, and takes one write for each.
 */
export function directWriter(webSocket: WebSocket): (message: string | Buffer, bytes: number) => void {
  const socket = (webSocket as Internals)._socket;
  return (message, bytes) => {
    const isShortText = typeof message === "string" && bytes <= maxDirectBytes;
    if (socket != null && isShortText && webSocket.readyState === webSocket.OPEN) {
      if (lastSent.text !== message) lastSent = { text: message, frame: textFrame(message) };
      socket.write(lastSent.frame);
    } else webSocket.send(message);
  };
}

function textFrame(text: string): Buffer {
  const payload = Buffer.from(text);
  const { length } = payload;
  const lengthBytes = length < twoByteLength ? [length] : [twoByteLength, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([finalText, ...lengthBytes]), payload]);
}
