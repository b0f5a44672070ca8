import { type StatsFs, statfsSync, statSync } from "node:fs";
import { readdir, rm, stat, statfs, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { reserveBytes, volumeBudget } from "./budget-plan.ts";

const databaseFiles = ["history.db", "usage.db"];
/** The size of a ZFS dataset falls while other datasets fill the pool. */
const zfs = 0x2fc12fc1;

export type StoredBytes = Readonly<Record<"history" | "usage" | "audit" | "bad", number>>;

/** The file system of a server's data directory. */
export interface DataVolume {
  /** The databases accept no new data while less than this is free. */
  readonly reserveBytes: number;
  space(): Promise<{ readonly volumeBytes: number; readonly freeBytes: number }>;
  stored(): Promise<StoredBytes>;
  /** Returns the path of the deleted copy, or null if there is none. */
  deleteBadCopy(): Promise<string | null>;
  /** Writes and flushes a small file. */
  probe(): Promise<void>;
}

export function openDataVolume(directory: string): DataVolume {
  let volumeBytes = 0;
  const withWal = (name: string): string[] => [join(directory, name), join(directory, `${name}-wal`)];
  const badCopies = databaseFiles.map((name) => withWal(`${name}.bad`));
  return {
    // Versions up to 0.2.0 filled a volume up to the reserve, with files that cannot shrink.
    reserveBytes: isOverfilled(directory) ? reserveBytes / 2 : reserveBytes,
    space: async () => {
      const stats = await statfs(directory);
      // A size that falls while the server runs is taken for a temporary shortage.
      volumeBytes = Math.max(volumeBytes, capacityOf(stats));
      return { volumeBytes, freeBytes: stats.bavail * stats.bsize };
    },
    stored: async () => {
      const audit = await readdir(join(directory, "audit")).catch(() => []);
      return {
        history: await sizeOf(withWal("history.db")),
        usage: await sizeOf(withWal("usage.db")),
        audit: await sizeOf(audit.map((name) => join(directory, "audit", name))),
        bad: await sizeOf(badCopies.flat()),
      };
    },
    deleteBadCopy: async () => {
      for (const paths of badCopies) {
        if ((await sizeOf(paths)) === 0) continue;
        for (const path of paths) await rm(path, { force: true });
        return paths[0] ?? null;
      }
      return null;
    },
    probe: () => writeFile(join(directory, "write-probe"), "\n", { mode: 0o600, flush: true }),
  };
}

/** Without the blocks that are reserved for root. */
function capacityOf({ type, blocks, bfree, bavail, bsize }: StatsFs): number {
  return type === zfs || blocks === 0 ? Number.POSITIVE_INFINITY : (blocks - bfree + bavail) * bsize;
}

function isOverfilled(directory: string): boolean {
  try {
    const sizes = databaseFiles.map(
      (name) => statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0,
    );
    return sizes.reduce((a, b) => a + b) > volumeBudget(capacityOf(statfsSync(directory)));
  } catch {
    return false;
  }
}

/** A file that cannot be measured is no reason to delete anything. */
async function sizeOf(paths: readonly string[]): Promise<number> {
  let bytes = 0;
  for (const path of paths) {
    const stats = await stat(path).catch(() => null);
    if (stats?.isFile()) bytes += stats.size;
  }
  return bytes;
}
