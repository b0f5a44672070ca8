import { spawnSync } from "node:child_process";
import { constants, lstatSync, openSync, readdirSync, readlinkSync, rmSync } from "node:fs";
import { Socket } from "node:net";
import { RingRiftError } from "@ringrift/protocol";
import { listPids, lookUp, type ProcessStat } from "../process/process-stat.ts";
import { isChildEnd } from "./pipe-names.ts";

/** Makes the named pipes that are not there yet. @throws RingRiftError `STATE_UNUSABLE` */
export function makeFifos(paths: readonly string[]): void {
  const missing = paths.filter((path) => !isFifo(path));
  if (missing.length === 0) return;
  for (const path of missing) rmSync(path, { force: true });
  const { error, status, stderr } = spawnSync("mkfifo", ["-m", "600", "--", ...missing]);
  if (error === undefined && status === 0) return;
  throw new RingRiftError(
    `Failed to create named pipe ${missing[0]}: ${error?.message ?? stderr.toString().trim()}`,
    {
      code: "STATE_UNUSABLE",
      nextStep: "Keep the state directory on a local file system, and install mkfifo (coreutils).",
    },
  );
}

/** The end for a child. Being a reader too, it never breaks: whoever reads may die and come back. */
export function openChildEnd(path: string): number {
  return openSync(path, constants.O_RDWR);
}

/** Our end of the pipe. It ends when no process holds the other end any more. */
export function openReader(path: string): Socket {
  const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  return new Socket({ fd, readable: true, writable: false });
}

/** The processes that hold a child's end of the pipe. */
export function fifoHolders(path: string): ProcessStat[] {
  return listPids().flatMap((pid) => {
    const stat = pid !== process.pid && holds(pid, path) ? lookUp(pid) : null;
    return stat === null ? [] : [stat];
  });
}

/** Our end of a pipe that was made at `path` and is found at descriptor `fd` of one of `pids`; null when none holds it. */
export function openHeld(pids: readonly number[], fd: number, path: string): Socket | null {
  for (const pid of pids) {
    const link = `/proc/${pid}/fd/${fd}`;
    try {
      // A pipe without its name reads as "PATH (deleted)".
      if (readlinkSync(link).startsWith(path) && isChildEnd(pid, String(fd))) return openReader(link);
    } catch {
      // It has ended, or closed that descriptor.
    }
  }
  return null;
}

function holds(pid: number, path: string): boolean {
  try {
    return readdirSync(`/proc/${pid}/fd`).some(
      (fd) => readlinkSync(`/proc/${pid}/fd/${fd}`) === path && isChildEnd(pid, fd),
    );
  } catch {
    return false;
  }
}

function isFifo(path: string): boolean {
  try {
    return lstatSync(path).isFIFO();
  } catch {
    return false;
  }
}
