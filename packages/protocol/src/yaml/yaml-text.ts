import { closeSync, openSync, readSync } from "node:fs";

const maxBytes = 1024 * 1024;

/** Reads a UTF-8 or UTF-16 file with normalized line endings. @throws if it is unreadable, RangeError if it exceeds 1 MiB */
export function readYamlText(path: string): string {
  const bytes = readStart(path, maxBytes + 1);
  if (bytes.length > maxBytes) throw new RangeError("file is larger than 1 MiB");
  const encoding = { fffe: "utf-16le", feff: "utf-16be" }[bytes.toString("hex", 0, 2)] ?? "utf-8";
  return new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, "\n");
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
