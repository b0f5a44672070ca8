import { readdirSync } from "node:fs";
import { hasCode, isPresent, type ProcessState, parseProcessState } from "@ringrift/files/internal";
import { readProcFile } from "./proc-file.ts";

/** One process. Its pid may be given out again; pid and start name it until the host reboots. */
export interface ProcessStat
  extends Pick<
    ProcessState,
    "pid" | "parent" | "group" | "session" | "startTicks" | "cpuTicks" | "residentPages"
  > {
  /** It has no environment and will get none. False during an exec, when it reads as empty too. */
  readonly isBare: boolean;
}

export const hasProcfs = isPresent("/proc/self/stat");

/** Pids of all processes, zombies included. @throws Error when there is no free file descriptor */
export function listPids(): number[] {
  try {
    return readdirSync("/proc")
      .filter((entry) => /^\d+$/.test(entry))
      .map(Number);
  } catch (error) {
    if (isShortage(error)) throw error;
    return [];
  }
}

/** A process that cannot be read for lack of descriptors or memory may still run. */
function isShortage(error: unknown): boolean {
  return hasCode(error, ["EMFILE", "ENFILE", "ENOMEM"]);
}

/**
 * Null when there is no such process, or only its zombie, which runs nothing and holds nothing.
 * @throws Error when there is no free file descriptor
 */
export function lookUp(pid: number): ProcessStat | null {
  try {
    return parseStat(readProcFile(`/proc/${pid}/stat`));
  } catch (error) {
    if (isShortage(error)) throw error;
    return null;
  }
}

/** As `lookUp`, but null also when the process cannot be read: for what may be missed. */
export function readStat(pid: number): ProcessStat | null {
  try {
    return lookUp(pid);
  } catch {
    return null;
  }
}

/** Still the same process, and running; also true while it cannot be read. */
export function isAlive({ pid, startTicks }: Pick<ProcessStat, "pid" | "startTicks">): boolean {
  try {
    return lookUp(pid)?.startTicks === startTicks;
  } catch {
    return true;
  }
}

/** Signals the process, and never one that has got its pid since. */
export function signalProcess(
  process_: Pick<ProcessStat, "pid" | "startTicks">,
  signal: NodeJS.Signals,
): void {
  if (!isAlive(process_)) return;
  try {
    process.kill(process_.pid, signal);
  } catch {
    // It has ended meanwhile, or we may not signal it. The next check shows which.
  }
}

/** Flag of a process that has begun to exit. */
const exiting = 0x4;

function parseStat(text: string): ProcessStat | null {
  const state = parseProcessState(text);
  // A leader that exited before its other threads reads as a zombie too.
  if (state === null || state.letter === "X" || (state.isOver && state.threads <= 1)) return null;
  const { pid, parent, group, session, startTicks, cpuTicks, residentPages } = state;
  const isBare = state.isOver || (state.flags & exiting) !== 0 || state.hasEmptyEnvironment;
  return { pid, parent, group, session, startTicks, cpuTicks, residentPages, isBare };
}

let bootId: string | null = null;

/** Names this boot of the host, since start ticks of another boot mean nothing. */
export function currentBootId(): string {
  try {
    bootId ??= readProcFile("/proc/sys/kernel/random/boot_id").trim();
  } catch {
    bootId = "";
  }
  return bootId;
}
