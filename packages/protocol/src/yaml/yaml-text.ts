import { closeSync, createReadStream, openSync, readSync } from "node:fs";
import { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";

const maxBytes = 1024 * 1024;

/** Reads a UTF-8 or UTF-16 file with normalized line endings. @throws if it is unreadable, RangeError if it exceeds 1 MiB */
export function readYamlText(path: string): string {
  return decode(readStart(path, maxBytes + 1));
}

/** The asynchronous form of `readYamlText`. */
export async function loadYamlText(path: string): Promise<string> {
  return decode(Buffer.concat(await createReadStream(path, { end: maxBytes }).toArray()));
}

function decode(bytes: Buffer): string {
  if (bytes.length > maxBytes) throw new RangeError("file is larger than 1 MiB");
  return new TextDecoder(getBOMEncoding(bytes) ?? "utf-8").decode(bytes).replace(/\r\n?/g, "\n");
}

/** Pipes and devices report no size, so the read itself is bounded. */
function readStart(path: string, limit: number): Buffer {
  const buffer = Buffer.allocUnsafe(limit);
  const file = openSync(path, "r");
  try {
    let length = 0;
    while (length < limit) {
      const count = readSync(file, buffer, length, limit - length, null);
      if (count === 0) break;
      length += count;
    }
    return buffer.subarray(0, length);
  } finally {
    closeSync(file);
  }
}
