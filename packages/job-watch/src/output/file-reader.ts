import { earlierRunsLeft } from "@ringrift/probe-kit/internal";
import type { HeldFile } from "./held-file.ts";
import {
  type FilePart,
  type FileRange,
  type JobFile,
  type ReaderProcess,
  startReaderProcess,
} from "./reader-process.ts";
import { readerName } from "./reader-program.ts";

const timeoutMs = 5000;
const idleMs = 60_000;
/** A blocked reader keeps its mount busy, so it is killed eventually. */
const blockedMs = 300_000;
/** Including the unkillable readers of earlier agents. */
const maxProcesses = 4;
/** A reader's resident memory grows with its number of reads, and a host can be busy for months. */
const maxReadsPerProcess = 100_000;

/** Resolves with null for anything but a regular file that the user may read, on a responsive file system. */
export type ReadFile = (
  file: JobFile & Pick<HeldFile, "device">,
  range: FileRange,
) => Promise<FilePart | null>;

interface Read extends JobFile, Pick<HeldFile, "device"> {
  readonly range: FileRange;
  readonly resolve: (part: FilePart | null) => void;
}

/**
 * Every file that a job names or opens must be read through this function. It uses a child process, because a thread
 * that waits for a hung file system would prevent the agent's exit. If a read times out, a new process takes over, and
 * that file system is skipped until the old one has exited.
 */
export function createFileReader(start: typeof startReaderProcess = startReaderProcess): ReadFile {
  /** With the device that each one waits for. */
  const blocked = new Map<ReaderProcess, string>();
  const waiting: Read[] = [];
  const sent: Read[] = [];
  let reader: ReaderProcess | null = null;
  let readCount = 0;
  let timer: NodeJS.Timeout | undefined;

  function restartTimer(): void {
    clearTimeout(timer);
    if (sent.length > 0) timer = setTimeout(retire, timeoutMs);
    else timer = setTimeout(retire, readCount < maxReadsPerProcess ? idleMs : 0).unref();
  }

  function retire(): void {
    reader?.close();
    if (reader !== null && sent[0] !== undefined) {
      blocked.set(reader, sent[0].device);
      setTimeout(reader.kill, blockedMs).unref();
    }
    reader = null;
    sent.shift()?.resolve(null);
    for (const read of sent.splice(0)) enqueue(read);
  }

  function onPart(part: FilePart | null): void {
    readCount += 1;
    sent.shift()?.resolve(part);
    if (sent.length > 0) timer?.refresh();
    else restartTimer();
  }

  function tryStart(): ReaderProcess | null {
    readCount = 0;
    try {
      const started = start(onPart, () => {
        blocked.delete(started);
        if (reader !== started) return;
        reader = null;
        while (sent.length > 0) onPart(null);
      });
      return started;
    } catch {
      return null;
    }
  }

  async function send(): Promise<void> {
    // Waiting also collects the reads of one poll into one request.
    const leftovers = await earlierRunsLeft(readerName);
    const hung = new Set(blocked.values());
    const all = waiting.splice(0);
    const reads = all.filter(({ device }) => !hung.has(device));
    if (reads.length > 0 && leftovers.length + blocked.size < maxProcesses) reader ??= tryStart();
    for (const read of all) if (reader === null || hung.has(read.device)) read.resolve(null);
    if (reader === null || reads.length === 0) return;
    if (sent.push(...reads) === reads.length) restartTimer();
    reader.request(reads);
  }

  function enqueue(read: Read): void {
    if (waiting.push(read) === 1) void send();
  }

  return ({ path, lookup, user, device }, range) =>
    new Promise((resolve) => enqueue({ path, lookup, user, device, range, resolve }));
}
