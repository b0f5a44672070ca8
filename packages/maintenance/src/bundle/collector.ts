import { errorText } from "@ringrift/protocol/internal";
import type { BundleEntry, Collected } from "./manifest.ts";

export interface Collector {
  /** The file's name in the archive. */
  readonly file: string;
  /** The command, path or request that it comes from. */
  readonly source: string;
  /** On the signal, it should return what it has so far. */
  collect(signal: AbortSignal): Promise<Collected>;
}

/** Longer than the program runner waits for a killed process. */
const defaultGraceMs = 3000;

/** Always resolves: a collector that ignores its signal is abandoned after `graceMs`. */
export async function runCollector(
  { file, source, collect }: Collector,
  timeoutMs: number,
  interrupt: AbortSignal,
  graceMs: number = defaultGraceMs,
): Promise<BundleEntry> {
  if (interrupt.aborted) return { file, source, status: "interrupted" };
  const timeout = new AbortController();
  const signal = AbortSignal.any([interrupt, timeout.signal]);
  let timer = setTimeout(() => timeout.abort(), timeoutMs);
  const abandoned = Promise.withResolvers<Collected>();
  const startGrace = (): void => {
    clearTimeout(timer);
    timer = setTimeout(() => abandoned.resolve({ status: "timed_out" }), graceMs);
  };
  signal.addEventListener("abort", startGrace);
  const result = await Promise.race([collect(signal), abandoned.promise]).catch(
    (error: unknown): Collected => (signal.aborted ? { status: "timed_out" } : failureOf(error)),
  );
  signal.removeEventListener("abort", startGrace);
  clearTimeout(timer);
  if (result.status !== "timed_out") return { file, source, ...result };
  if (timeout.signal.aborted)
    return { file, source, detail: `stopped after ${timeoutMs / 1000} s`, ...result };
  return { file, source, ...result, status: interrupt.aborted ? "interrupted" : "timed_out" };
}

export function errorCode(error: unknown): unknown {
  return error instanceof Error && "code" in error ? error.code : undefined;
}

function failureOf(error: unknown): Collected {
  const code = errorCode(error);
  if (code === "ENOENT") return { status: "missing", detail: "no such file" };
  const isDenied = code === "EACCES" || code === "EPERM";
  return { status: "failed", detail: isDenied ? "permission denied" : errorText(error) };
}
