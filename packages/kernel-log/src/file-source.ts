import { type FileHandle, open, stat } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { errorText } from "@ringrift/protocol/internal";
import type { KernelLine } from "./core/kernel-line.ts";
import { createTextReader, type TextReader } from "./core/text-reader.ts";
import type { KernelLogSource, SourceOptions, SourceProblem, SourceRead } from "./source.ts";

const maxBytesPerRead = 1024 * 1024;
/** How far back the first read of a file goes. */
const backlogBytes = 1024 * 1024;
/** From so much of its end the form of a file is known that was read before. */
const sampleBytes = 16_384;
const maxLineBytes = 64 * 1024;
/** A program that writes a line ends it within this time. */
const writeMs = 200;
const newline = 0x0a;
const carriageReturn = 0x0d;

interface OpenFile {
  readonly handle: FileHandle;
  readonly inode: number;
  readonly reader: TextReader;
}

/**
 * Follows a plain file such as `/var/log/kern.log`, over rotation and truncation. Lines that say that they are older than this
 * boot are passed over: they are not of it.
 */
export function createFileSource(path: string, options: SourceOptions): KernelLogSource {
  const { bootId, clock } = options;
  const saved = options.cursor?.source === "file" ? positionOf(options.cursor.position) : null;
  let file: OpenFile | null = null;
  let offset = 0;

  async function openFile(): Promise<void> {
    const handle = await open(path, "r");
    const reader = createTextReader(file === null);
    // One that is left to the garbage collector would end the process.
    const { ino, size } = await handle.stat().catch(async (error: unknown) => {
      await handle.close();
      throw error;
    });
    const known = file === null && saved?.inode === ino && saved.offset <= size;
    // A file that takes the place of one that was read is new from its first line on.
    const start = file === null && saved === null ? Math.max(0, size - backlogBytes) : 0;
    await file?.handle.close();
    file = { handle, inode: ino, reader };
    offset = known ? saved.offset : start;
    if (known) {
      const from = Math.max(0, offset - sampleBytes);
      const { buffer, bytesRead } = await handle.read(Buffer.alloc(offset - from), 0, offset - from, from);
      reader.read(
        buffer
          .toString("utf8", 0, bytesRead)
          .split("\n")
          .slice(from > 0 ? 1 : 0),
        clock(),
        null,
      );
    }
  }

  /** @param withRest Whether text without a newline at the end of the file is a line too. */
  async function readLines(withRest = false): Promise<{ lines: KernelLine[]; lost: number; rest: number }> {
    if (file === null) return { lines: [], lost: 0, rest: 0 };
    const { handle, inode, reader } = file;
    const { size, mtimeMs } = await handle.stat();
    if (size < offset) offset = 0;
    const buffer = Buffer.allocUnsafe(Math.min(maxBytesPerRead, size - offset));
    const { bytesRead } = await handle.read(buffer, 0, buffer.length, offset);
    for (let at = buffer.indexOf(carriageReturn); at >= 0; at = buffer.indexOf(carriageReturn, at))
      buffer[at] = newline;
    const texts: string[] = [];
    const places: number[] = [];
    let lost = 0;
    let from = 0;
    while (from < bytesRead) {
      const next = buffer.subarray(0, bytesRead).indexOf(newline, from);
      if (next < 0 && !withRest) break;
      const end = next < 0 ? bytesRead : next;
      texts.push(buffer.toString("utf8", from, Math.min(end, from + maxLineBytes)));
      places.push(offset + from);
      from = end + 1;
    }
    // Half a line waits for its end, unless it is none.
    if (bytesRead - from >= maxLineBytes) {
      texts.push(buffer.toString("utf8", from, from + maxLineBytes));
      places.push(offset + from);
      from = bytesRead;
      lost += 1;
    }
    offset = Math.min(offset + from, size);
    const lines = reader
      .read(texts, clock(), offset === size ? mtimeMs / 1000 : null)
      .map(({ index, ...line }) => ({ position: `${inode}:${places[index] ?? 0}`, bootId, ...line }));
    return { lines, lost, rest: size - offset };
  }

  /** A file that somebody saved may end without a newline. */
  async function readFirst(): ReturnType<typeof readLines> {
    await openFile();
    const found = await readLines();
    if (found.rest === 0 || found.rest > maxLineBytes) return found;
    await sleep(writeMs);
    const last = await readLines(true);
    return { lines: [...found.lines, ...last.lines], lost: found.lost + last.lost, rest: last.rest };
  }

  return {
    read: async (): Promise<SourceRead> => {
      try {
        let found = await (file === null ? readFirst() : readLines());
        if (found.lines.length === 0 && (await stat(path)).ino !== file?.inode) {
          await openFile();
          found = await readLines();
        }
        const position = `${file?.inode ?? 0}:${offset}`;
        const problem = file?.reader.isStrange() === true ? strangeFile(path) : null;
        return {
          lines: found.lines,
          lost: found.lost,
          cursor: { source: "file", bootId, position },
          problem,
          hasMore: found.rest > 0,
        };
      } catch (error) {
        const reason = `failed to read ${path}: ${errorText(error)}`;
        const action = "Check that the path in RINGRIFT_KMSG exists and is readable by the agent's user.";
        const denied = error instanceof Error && "code" in error && error.code === "EACCES";
        return { lines: [], lost: 0, cursor: null, problem: { reason, action, absent: false, denied } };
      }
    },
    close: () => {
      const closing = file?.handle.close();
      closing?.catch(() => {});
      file = null;
    },
  };
}

function strangeFile(path: string): SourceProblem {
  return {
    reason: `${path} has an unrecognized format, so errors cannot be detected`,
    action: "Set RINGRIFT_KMSG to /dev/kmsg, journald, or a text file in syslog, dmesg or journalctl format.",
    absent: false,
  };
}

function positionOf(text: string): { readonly inode: number; readonly offset: number } | null {
  const match = /^(\d{1,15}):(\d{1,15})$/.exec(text);
  return match === null ? null : { inode: Number(match[1]), offset: Number(match[2]) };
}
