// core: pure

import type { StackFrame } from "@ringrift/protocol/internal";
import { parseJson } from "@ringrift/protocol/internal";

/** Why a process has no stack. */
export type DumpFailure = "denied" | "not_python" | "exited" | "timeout" | "failed";

/**
 * The main thread's frames in the output of `py-spy dump --json`, innermost first.
 * Null if the output is invalid or has no frames.
 *
 * @param status `/proc/PID/status`. With Python 3.14, py-spy prints the thread IDs of the process's PID namespace.
 */
export function parseMainThread(output: string, pid: number, status = ""): readonly StackFrame[] | null {
  const threads = parseList(output).filter(isRecord);
  const innerPid = Number(/^NSpid:.*\s(\d+)$/m.exec(status)?.[1] ?? pid);
  const main =
    threads.find((thread) => thread.os_thread_id === pid) ??
    threads.find((thread) => thread.thread_name === "MainThread") ??
    threads.find((thread) => thread.os_thread_id === innerPid) ??
    // Without pausing the process, py-spy may find neither an ID nor a name. It lists the oldest thread last.
    threads.slice(-1).find((thread) => thread.os_thread_id == null && thread.thread_name == null);
  if (!Array.isArray(main?.frames) || main.frames.length === 0) return null;
  const frames = main.frames.flatMap((frame: unknown) => parseFrame(frame) ?? []);
  return frames.length === main.frames.length ? frames : null;
}

/** Classifies py-spy's error output, which can quote the job's paths and is therefore never passed on. */
export function parseFailure(stderr: string): DumpFailure {
  if (/permission denied|operation not permitted/i.test(stderr)) return "denied";
  if (/failed to find python version/i.test(stderr)) return "not_python";
  return /check that the process is running|no such process/i.test(stderr) ? "exited" : "failed";
}

function parseFrame(frame: unknown): StackFrame | null {
  if (!isRecord(frame)) return null;
  const { name, filename: file, line } = frame;
  if (typeof name !== "string" || typeof file !== "string" || typeof line !== "number") return null;
  return Number.isSafeInteger(line) ? { function: name, file, line } : null;
}

function parseList(text: string): readonly unknown[] {
  const value = parseJson(text);
  return Array.isArray(value) ? value : [];
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}
