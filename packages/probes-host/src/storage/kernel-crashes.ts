import type { Dirent } from "node:fs";
import { open, readdir, stat } from "node:fs/promises";
import { join } from "node:path";

/** A crash of the kernel that left a record. */
export interface KernelCrash {
  readonly atSeconds: number;
  /** As the kernel said it; empty where its record lacks that line. */
  readonly reason: string;
  /** Where the record lies. */
  readonly path: string;
}

/** What a kernel leaves when it panics or stops for another reason. Logs of the console and of programs have other names. */
const recordName = /^(?:vmcore-)?dmesg/;
const mostEntries = 100;
const deepest = 2;
/** The reason stands at the end. */
const readBytes = 256 * 1024;
/** Records of one crash are written within this time. */
const sameCrashSeconds = 600;

/**
 * The crashes of which records lie in the folders of pstore and kdump, the last one first. Files there are for root as a rule: without
 * the right to read them there is none.
 * @param since Older ones do not count, seconds since 1970.
 */
export async function findKernelCrashes(
  pstore: readonly string[],
  kdump: string,
  since: number,
): Promise<readonly KernelCrash[]> {
  const found = await Promise.all([
    ...pstore.map((folder) => crashesIn(folder, false, since)),
    crashesIn(kdump, true, since),
  ]);
  const crashes: KernelCrash[] = [];
  for (const crash of found.flat().sort((a, b) => b.atSeconds - a.atSeconds)) {
    const last = crashes.at(-1);
    if (last === undefined || last.atSeconds - crash.atSeconds > sameCrashSeconds) crashes.push(crash);
    else if (last.reason === "") crashes[crashes.length - 1] = { ...crash, atSeconds: last.atSeconds };
  }
  return crashes;
}

/** @param depth Below the first folder, each one belongs to one crash, and its oldest file has the time of that. */
async function crashesIn(
  folder: string,
  isDump: boolean,
  since: number,
  depth = 0,
): Promise<readonly KernelCrash[]> {
  const entries = await readdir(folder, { withFileTypes: true }).catch((): Dirent[] => []);
  const crashes: KernelCrash[] = [];
  let oldest = Number.POSITIVE_INFINITY;
  for (const entry of entries.slice(-mostEntries)) {
    const path = join(folder, entry.name);
    if (entry.isDirectory() && depth < deepest)
      crashes.push(...(await crashesIn(path, isDump, since, depth + 1)));
    if (!entry.isFile()) continue;
    const atSeconds = ((await stat(path).catch(() => null))?.mtimeMs ?? 0) / 1000;
    oldest = Math.min(oldest, atSeconds);
    const reason =
      recordName.test(entry.name) && atSeconds >= since ? crashReason(await readEnd(path), isDump) : null;
    if (reason !== null) crashes.push({ atSeconds, reason, path });
  }
  if (depth === 0) return crashes;
  return crashes
    .map((crash) => ({ ...crash, atSeconds: Math.min(oldest, crash.atSeconds) }))
    .filter(({ atSeconds }) => atSeconds >= since);
}

async function readEnd(path: string): Promise<string> {
  try {
    const file = await open(path, "r");
    try {
      const { size } = await file.stat();
      const buffer = Buffer.alloc(Math.min(size, readBytes));
      const { bytesRead } = await file.read(buffer, 0, buffer.length, Math.max(0, size - readBytes));
      return buffer.toString("utf8", 0, bytesRead);
    } finally {
      await file.close();
    }
  } catch {
    return "";
  }
}

/**
 * Why the kernel crashed, by the record that it left; null where it did not, as after an error with which it went on, or an ordinary
 * shutdown.
 * @param isDump Whether kdump wrote it, which runs only after a crash.
 */
function crashReason(text: string, isDump: boolean): string | null {
  const panic = /Kernel panic - not syncing: (.*?)(?: \]---)?\r?$/m.exec(text)?.[1];
  if (panic !== undefined) return panic.trim();
  if (/^Panic#\d+ Part\d+/m.test(text)) return "";
  if (!isDump || text === "") return null;
  // It often starts before the kernel says that it panics.
  const errors = text.match(
    /(?:\bBUG: |\bOops: |general protection fault|kernel BUG at |Unable to handle kernel ).*/g,
  );
  return errors?.at(-1)?.trim() ?? "";
}
