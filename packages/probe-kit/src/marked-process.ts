import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { type ProcessState, parseProcessState } from "@ringrift/files/internal";

/** Environment variable by which all that a run started is known, whatever group or session it went to. */
export const runVariable = "RINGRIFT_PROGRAM_RUN";

const procRoot = "/proc";

export function kill(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // It has just ended.
  }
}

export function listPids(): number[] {
  try {
    return readdirSync(procRoot).map(Number).filter(Number.isInteger);
  } catch {
    // No descriptor is left to look with.
    return [];
  }
}

/** Null when there is none. It answers also for a process that hangs in the kernel, unlike all other files of one. */
export function processEntry(pid: number | "self", root: string = procRoot): ProcessState | null {
  try {
    return parseProcessState(readFileSync(`${root}/${pid}/stat`, "latin1"));
  } catch {
    return null;
  }
}

/**
 * The run that started a process; null for others, and for one that has just begun or ended. Also null for one that hangs in the
 * kernel: to read its environment may hang too.
 */
export function runOf({ pid, letter }: ProcessState): string | null {
  if (letter === "D") return null;
  try {
    const environment = `\0${readFileSync(`${procRoot}/${pid}/environ`, "latin1")}`;
    return environment.split(`\0${runVariable}=`)[1]?.split("\0")[0] ?? null;
  } catch {
    return null;
  }
}

/** Names this process among all of the host, in what it starts. Null off Linux. */
export function ownName(): string | null {
  const own = processEntry("self");
  // Times of processes are seen alike by all, and the number of a process by those of the same container.
  return own === null ? null : `${ownNamespace()}-${own.pid}-${own.startTicks}`;
}

/**
 * Whether the process of that name is over. One of another container is not for us to judge: its numbers mean other processes.
 */
export function isOver(name: string): boolean {
  const [space, pid, startTicks] = name.split("-");
  if (space !== ownNamespace() || startTicks === undefined) return false;
  const now = processEntry(Number(pid));
  return now === null ? !exists(Number(pid)) : now.isOver || now.startTicks !== Number(startTicks);
}

/** Also works when /proc cannot be read: with `hidepid`, or without a free file descriptor. */
function exists(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "ESRCH";
  }
}

function ownNamespace(): string {
  try {
    return readlinkSync(`${procRoot}/self/ns/pid`).replace(/\D/g, "");
  } catch {
    return "";
  }
}
