import { accessSync, constants } from "node:fs";
import { tmpdir } from "node:os";
import { resolve } from "node:path";

/**
 * SQLite rebuilds a database in temporary files. With a read-only root, as in the Helm chart, only the data directory can
 * hold them. Call this before any database opens, because SQLite reads the variable once.
 */
export function provideSortDirectory(dataDir: string): void {
  try {
    accessSync(process.env.SQLITE_TMPDIR ?? tmpdir(), constants.W_OK);
  } catch {
    process.env.SQLITE_TMPDIR = resolve(dataDir);
  }
}
