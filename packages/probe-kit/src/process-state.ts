// core: pure

export interface ProcessState {
  readonly pid: number;
  readonly name: string;
  /** The kernel's letter: R, S, D (uninterruptible), Z (zombie), … */
  readonly letter: string;
  /** Pid of the process that started it, or that took it over. */
  readonly parent: number;
  /** Ticks after boot; with the pid it names one process for ever. */
  readonly startTicks: number;
  /** How often its first thread has gone to sleep. Read only while it is in uninterruptible sleep. */
  readonly sleeps?: number | undefined;
}

// pid (name) state parent, 17 fields that do not matter here, start time. The name may hold blanks and brackets.
const statLine = /^(\d{1,10}) \((.*)\) ([A-Za-z]) (\d+) (?:-?\d+ ){17}(\d{1,19}) /s;

/** One /proc/<pid>/stat; null when the text is none. */
export function parseProcessState(text: string): ProcessState | null {
  const [, pid, name, letter, parent, startTicks] = statLine.exec(text) ?? [];
  if (pid === undefined || name === undefined || letter === undefined) return null;
  return { pid: Number(pid), name, letter, parent: Number(parent), startTicks: Number(startTicks) };
}
