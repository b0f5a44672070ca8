import type { Readable } from "node:stream";
import { LineSplitter } from "@ringrift/files/internal";

/** Longer lines are truncated. */
const longestLine = 1024;

/** Reads the lines of a daemon's notification pipe until it closes. */
export function readNotifications(pipe: Readable, onLine: (line: string) => void): void {
  const lines = new LineSplitter(longestLine);
  pipe.on("data", (chunk: Buffer) => {
    for (const { text } of lines.push(chunk)) onLine(text);
  });
  pipe.on("error", () => undefined);
}
