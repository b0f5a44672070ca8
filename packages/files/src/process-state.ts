// core: pure

/** The content of `/proc/PID/stat`. Source: proc_pid_stat(5). */
export interface ProcessState {
  readonly pid: number;
  /** The first 15 characters of the executable's name. */
  readonly name: string;
  /** The kernel's state: R, S, D (uninterruptible), Z (zombie), … */
  readonly letter: string;
  /** Its first thread has exited. Other threads may still run. */
  readonly isOver: boolean;
  readonly parent: number;
  readonly group: number;
  readonly session: number;
  readonly flags: number;
  /** User and system time in clock ticks: its own, and that of the children that it has waited for. */
  readonly cpuTicks: number;
  readonly childCpuTicks: number;
  readonly threads: number;
  /** Clock ticks after boot. With the PID, it identifies the process until the host reboots. */
  readonly startTicks: number;
  readonly residentPages: number;
  /** False during an exec, and without permission to read the environment's address. */
  readonly hasEmptyEnvironment: boolean;
}

/** The name can contain spaces and parentheses. The fields after the start time are optional. */
const statLine = /^(\d{1,10}) \((.*)\) ([A-Za-z]) ((?:-?\d{1,20} ){19,}\d{0,20})\s*$/s;

/** Null for any other text, such as the empty file of a process that has just exited. */
export function parseProcessState(text: string): ProcessState | null {
  const [, pid, name, letter, rest] = statLine.exec(text) ?? [];
  if (name === undefined || letter === undefined || rest === undefined) return null;
  const fields = rest.split(" ");
  /** By its number in the manual page. */
  const field = (number: number): number => Number(fields[number - 4] ?? 0);
  return {
    pid: Number(pid),
    name,
    letter,
    isOver: letter === "Z" || letter === "X",
    parent: field(4),
    group: field(5),
    session: field(6),
    flags: field(9),
    cpuTicks: field(14) + field(15),
    childCpuTicks: field(16) + field(17),
    threads: field(20),
    startTicks: field(22),
    residentPages: field(24),
    hasEmptyEnvironment: field(50) === field(51) && field(51) !== 0,
  };
}
