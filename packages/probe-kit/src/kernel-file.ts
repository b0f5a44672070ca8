import { closeSync, open, openSync, read, readdirSync, readSync } from "node:fs";
import { promisify } from "node:util";
import { errorText } from "@ringrift/protocol/internal";
import { ProbeError } from "./probe-error.ts";

/** Larger than any real file of procfs or sysfs that a probe reads; the rest of a longer one is refused. */
const maxFileBytes = 1024 * 1024;

/** One buffer for all reads: they end before the next one starts, and a kernel file rarely fills it. */
const buffer = Buffer.allocUnsafeSlow(65_536);

/**
 * Text of one file of procfs or sysfs that the kernel answers from memory; null where it does not offer it (no such
 * file, or not supported). Read in place: handing such a short read to a thread costs ten times as much.
 * @throws ProbeError `PROBE_UNREADABLE` for any other failure, such as a missing permission.
 */
export async function readKernelFile(path: string, signal: AbortSignal): Promise<string | null> {
  signal.throwIfAborted();
  return untraced(path, () => readOpen(path, false));
}

/**
 * As `readKernelFile`, at once, for a file that the kernel writes as one record: one read gives all of it, so that nobody
 * need ask whether more follows.
 */
export function readKernelRecord(path: string): string | null {
  return untraced(path, () => readOpen(path, true));
}

function readOpen(path: string, isRecord: boolean): string {
  const file = openSync(path, "r");
  try {
    const first = readSync(file, buffer, 0, buffer.length, null);
    const text = buffer.toString("utf8", 0, first);
    if (first === 0 || (isRecord && first < buffer.length)) return text;
    const second = readSync(file, buffer, 0, buffer.length, null);
    return second === 0 ? text : readRest(file, path, text, second);
  } finally {
    closeSync(file);
  }
}

/** Null where there is no such file. That comes as an error, and to note where it was thrown costs more than the read. */
function untraced<T>(path: string, ask: () => T): T | null {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return ask();
  } catch (error) {
    Error.stackTraceLimit = stackTraceLimit;
    return absentOr(error, path);
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** Kernel files end at a line's end where a read does, so that no letter is cut in two. */
function readRest(file: number, path: string, start: string, size: number): string {
  let text = start;
  for (let length = size; length > 0; length = readSync(file, buffer, 0, buffer.length, null)) {
    text += buffer.toString("utf8", 0, length);
    if (text.length > maxFileBytes) throw tooLong(path);
  }
  return text;
}

/** As `readKernelFile`, for a file whose read may wait for a device or another process: it waits in a thread. */
export function readWaitingFile(path: string, signal: AbortSignal): Promise<string | null> {
  return readInThread(path, false, signal);
}

/** As `readWaitingFile`, for a file that the kernel writes as one record, such as a value in sysfs. */
export function readWaitingRecord(path: string, signal: AbortSignal): Promise<string | null> {
  return readInThread(path, true, signal);
}

// Without `node:fs/promises`, whose handle of a file costs more than the read.
const [openFile, readPart] = [promisify(open), promisify(read)];

async function readInThread(path: string, isRecord: boolean, signal: AbortSignal): Promise<string | null> {
  signal.throwIfAborted();
  try {
    const file = await openFile(path, "r");
    try {
      const chunk = Buffer.allocUnsafe(4096);
      let text = "";
      for (;;) {
        const { bytesRead } = await readPart(file, chunk, 0, chunk.length, null);
        if (bytesRead === 0) return text;
        text += chunk.toString("utf8", 0, bytesRead);
        if (isRecord && bytesRead < chunk.length) return text;
        if (text.length > maxFileBytes) throw tooLong(path);
      }
    } finally {
      // Only to open and to read may wait.
      closeSync(file);
    }
  } catch (error) {
    return absentOr(error, path);
  }
}

function tooLong(path: string): ProbeError {
  return new ProbeError(
    "PROBE_BAD_INPUT",
    `${path} exceeds ${maxFileBytes} bytes.`,
    "Check that RINGRIFT_HOST_ROOT points to the host's root file system.",
  );
}

function absentOr(error: unknown, path: string): null {
  if (error instanceof ProbeError) throw error;
  if (isAbsent(error)) return null;
  throw unreadable(path, error);
}

/**
 * What a read gives, or why it failed: for one file of many, which must not hide the others.
 * @example
 * const state = await orProblem(readKernelFile(path, signal));
 */
export async function orProblem<T>(answer: Promise<T>): Promise<T | ProbeError> {
  return answer.catch((error: unknown) => {
    if (error instanceof ProbeError) return error;
    throw error;
  });
}

/** The text of a file, where a check can do as well without it. */
export async function readIfPossible(path: string, signal: AbortSignal): Promise<string | null> {
  const text = await orProblem(readKernelFile(path, signal));
  return text instanceof ProbeError ? null : text;
}

/** As `readKernelFile`, for a file without which the probe has no answer. */
export async function requireKernelFile(path: string, signal: AbortSignal): Promise<string> {
  const text = await readKernelFile(path, signal);
  if (text !== null) return text;
  throw new ProbeError(
    "PROBE_UNREADABLE",
    `${path} does not exist.`,
    "This check requires Linux with procfs. In a container, mount the host's / recursively and set RINGRIFT_HOST_ROOT to the mount point.",
  );
}

/** Names in a folder of procfs or sysfs, in the order of their letters; null where there is no such folder. */
export async function listKernelFolder(path: string, signal: AbortSignal): Promise<string[] | null> {
  signal.throwIfAborted();
  return untraced(path, () => readdirSync(path));
}

const absentCodes: ReadonlySet<unknown> = new Set([
  "ENOENT",
  "ENOTDIR",
  "ENODEV",
  "ENXIO",
  // The process ended between the listing and the read.
  "ESRCH",
  // The file is there for all devices of a kind, and this one has no such value.
  "EINVAL",
  "ENODATA",
  // Built in but switched off, as PSI may be. Node calls EOPNOTSUPP so, and has no name for the kernel's own ENOTSUPP.
  "ENOTSUP",
  "Unknown system error -524",
]);

function isAbsent(error: unknown): boolean {
  return error instanceof Error && "code" in error && absentCodes.has(error.code);
}

function unreadable(path: string, error: unknown): ProbeError {
  return new ProbeError(
    "PROBE_UNREADABLE",
    `Failed to read ${path}: ${errorText(error)}.`,
    "Check the permissions of the user that runs the agent.",
    error,
  );
}
