import type { LogFinding } from "@ringrift/protocol/internal";

/** Linux signal numbers, names, and the first word of the description that shells and srun print. */
const signals = [
  [1, "SIGHUP", "Hangup"],
  [2, "SIGINT", "Interrupt", "Ctrl-C"],
  [4, "SIGILL", "Illegal"],
  [6, "SIGABRT", "Aborted"],
  [7, "SIGBUS", "Bus"],
  [8, "SIGFPE", "Floating"],
  [9, "SIGKILL", "Killed"],
  [11, "SIGSEGV", "Segmentation"],
  [15, "SIGTERM", "Terminated"],
] as const;

export function signalName(signal: number): string {
  return signals.find(([number]) => number === signal)?.[1] ?? `signal ${signal}`;
}

export function parseSignal(word: string): number | null {
  return signals.find((names) => names.some((name) => String(name) === word))?.[0] ?? null;
}

/** The signal that ended a process. Python's launchers print it as a negative exit code. */
export function signalOf(finding: LogFinding): number | null {
  if (finding.rule === "killed") return 9;
  const { signal, exitCode } = finding.numbers ?? {};
  return signal ?? (exitCode !== undefined && exitCode < 0 ? -exitCode : null);
}
