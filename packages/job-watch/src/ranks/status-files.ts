import {
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  lstatSync,
  opendirSync,
  openSync,
  readSync,
  type Stats,
  unlinkSync,
} from "node:fs";
import { join } from "node:path";
import { parseProcessState } from "@ringrift/files/internal";
import { fairShare } from "@ringrift/protocol/internal";
import { readRecord } from "../owners/process-owners.ts";
import { hasOwnNumber, writerOf } from "./file-process.ts";
import { parseStatusFile, type RankStatus, statusFileBytes } from "./status-file.ts";

export const statusFileName = /^[0-9a-f]{24}(?:\.start)?$/;

/** More than any host has ranks, also where they crash and start again every few seconds. */
const maxFiles = 4096;
const maxListed = 32_768;
const maxProcesses = 20_000;
/** Over a restart of the agent, which then reads how the rank ended. */
const keepSeconds = 600;

/** A file that belongs to a process, or did. */
export interface StatusFile {
  /** As the host numbers it. */
  readonly pid: number;
  /** When the process was first missed; null while it runs. */
  readonly goneAt: number | null;
  readonly status: RankStatus;
  readonly uid: number;
  /** False for one that began and ended between two looks. */
  readonly wasSeen: boolean;
}

/** One pass over the folder. */
interface Look {
  readonly at: number;
  readonly bootedAt: number;
  /** Of all processes, by their numbers. */
  readonly starts: () => ReadonlyMap<number, number>;
  /** The processes that have a file. */
  readonly taken: () => ReadonlySet<number>;
}

/** @param bootedAt When the kernel's monotonic clock was at 0, in seconds since 1970 */
export type ReadStatusFiles = (bootedAt: number, now: number) => readonly StatusFile[];

/**
 * Reads the files that ranks keep in a folder in which all users may write. A file counts only if
 * its owner owns the process, or is root.
 */
export function createStatusFiles(folder: string, procRoot: string): ReadStatusFiles {
  const buffers = [Buffer.alloc(statusFileBytes), Buffer.alloc(statusFileBytes)] as const;
  /** By name; null for those that belong to no process that could be found. */
  let known: ReadonlyMap<string, StatusFile | null> = new Map();

  function readFile(name: string, bootedAt: number): { status: RankStatus; uid: number } | null {
    let file: number;
    try {
      // Neither a link nor a pipe can lead or stop the agent.
      file = openSync(join(folder, name), constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    } catch {
      return null;
    }
    try {
      const stat = fstatSync(file);
      if (!stat.isFile() || stat.size < statusFileBytes) return null;
      // The rank may write it at this moment. It does not do so for as long as two reads take.
      for (let tries = 0; tries < 5; tries += 1) {
        for (const buffer of buffers) readSync(file, buffer, 0, statusFileBytes, 0);
        const status = buffers[0].equals(buffers[1]) ? parseStatusFile(buffers[0], bootedAt) : null;
        if (status === null) continue;
        makePrivate(file, stat);
        return { status, uid: stat.uid };
      }
      return null;
    } catch {
      return null;
    } finally {
      closeSync(file);
    }
  }

  /** Undefined for one that has ended, also where its parent does not know it yet. */
  function startOf(pid: number): number | undefined {
    const state = parseProcessState(readRecord(`${procRoot}/${pid}/stat`));
    return state === null || /[ZX]/.test(state.letter) ? undefined : state.startTicks;
  }

  /** The number of the process on the host, where it runs. */
  function findProcess(name: string, { pid, startTicks }: RankStatus, look: Look): number | null {
    if (startOf(pid) === startTicks && hasOwnNumber(procRoot, pid, pid)) return pid;
    // In a container, it has another number.
    const twins = [...look.starts()].flatMap(([other, start]) =>
      start === startTicks && hasOwnNumber(procRoot, other, pid) ? other : [],
    );
    return writerOf(name, twins, look.taken(), procRoot);
  }

  function isOwner(uid: number, pid: number): boolean {
    const [, real, effective] = /^Uid:\s+(\d+)\s+(\d+)/m.exec(readRecord(`${procRoot}/${pid}/status`)) ?? [];
    return uid === 0 || [real, effective].includes(String(uid));
  }

  /** Null for a file that says nothing of a process of its owner, undefined for one to be read again. */
  function lookAt(name: string, before: StatusFile | undefined, now: Look): StatusFile | null | undefined {
    // Asked first, so that what is read of a process that is gone are its last words.
    const isGone = before !== undefined && startOf(before.pid) !== before.status.startTicks;
    const read = readFile(name, now.bootedAt);
    if (read === null) return before && { ...before, goneAt: isGone ? now.at : null };
    const { status, uid } = read;
    const pid = before?.pid ?? findProcess(name, status, now);
    if (before === undefined && pid !== null && !isOwner(uid, pid)) return null;
    const wasSeen = pid !== null;
    // One that ended while no agent ran is asked for by its own number.
    return { pid: pid ?? status.pid, goneAt: isGone || pid === null ? now.at : null, status, uid, wasSeen };
  }

  /** Deletes the excess files of a user who floods the directory, and those of running ranks last. */
  function listFiles(): readonly string[] {
    const listed = list(folder, statusFileName, maxListed);
    if (listed.length <= maxFiles) return listed;
    const running = [...known].flatMap(([name, file]) => (file?.goneAt === null ? name : []));
    const all = [...new Set([...running, ...listed])];
    const kept = new Set(fairShare(all, maxFiles, (name) => ownerOf(join(folder, name))));
    for (const name of all) if (!kept.has(name)) remove(join(folder, name));
    return [...kept];
  }

  return (bootedAt, now) => {
    const next = new Map<string, StatusFile | null>();
    let starts: ReadonlyMap<number, number> | null = null;
    const all = (): ReadonlyMap<number, number> => {
      const pids = starts === null ? listProcesses(procRoot) : [];
      starts ??= new Map(pids.map((pid) => [pid, startOf(pid) ?? -1]));
      return starts;
    };
    const names = listFiles();
    const taken = (): ReadonlySet<number> =>
      new Set(
        names
          .map((name) => next.get(name) ?? known.get(name))
          .flatMap((file) => (file?.goneAt === null ? file.pid : [])),
      );
    for (const name of names) {
      const before = known.get(name);
      const isSettled = before === null || typeof before?.goneAt === "number";
      const file = isSettled ? before : lookAt(name, before, { at: now, bootedAt, starts: all, taken });
      const isOld = now - (file?.goneAt ?? now) > keepSeconds;
      if (isOld) remove(join(folder, name));
      if (file !== undefined) next.set(name, isOld ? null : file);
    }
    known = next;
    return [...next.values()].filter((file) => file !== null);
  };
}

/** The status that a process left behind. Any user can write a file that names a process which has exited. */
export function lastStatus(
  files: readonly StatusFile[],
  {
    pid,
    startTicks,
    uid,
  }: { readonly pid: number; readonly startTicks: number; readonly uid?: number | undefined },
): RankStatus | null {
  const isOwn = (file: StatusFile): boolean =>
    file.wasSeen || file.uid === 0 || file.uid === (uid ?? file.uid);
  return (
    files.find((file) => file.pid === pid && file.status.startTicks === startTicks && isOwn(file))?.status ??
    null
  );
}

export function listProcesses(procRoot: string): readonly number[] {
  return list(procRoot, /^\d+$/, maxProcesses).map(Number);
}

function list(folder: string, pattern: RegExp, most: number): readonly string[] {
  const names: string[] = [];
  try {
    const entries = opendirSync(folder);
    try {
      for (let entry = entries.readSync(); entry !== null && names.length < most; entry = entries.readSync())
        if (pattern.test(entry.name)) names.push(entry.name);
    } finally {
      entries.closeSync();
    }
  } catch {
    // There is no such folder, so no rank says anything.
  }
  return names;
}

function ownerOf(path: string): number | null {
  try {
    return lstatSync(path).uid;
  } catch {
    return null;
  }
}

/** Older copies of ringrift.py force mode 0644, and the name may be known from before the directory was private. */
function makePrivate(file: number, { mode, nlink }: Stats): void {
  try {
    // A hard link can lead to a file elsewhere.
    if ((mode & 0o004) !== 0 && nlink === 1) fchmodSync(file, 0o600);
  } catch {
    // It takes root, which can still read the file afterward.
  }
}

/** Another user's file can stay. */
function remove(path: string): void {
  try {
    unlinkSync(path);
  } catch {}
}
