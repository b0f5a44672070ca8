import { randomBytes } from "node:crypto";
import { renameSync, rmSync, writeFileSync } from "node:fs";

/** Replaces `path` atomically with a flushed file of mode 600. A symlink at `path` is replaced, not followed. */
export function writeArchive(path: string, archive: Buffer): void {
  const partial = `${path}.${randomBytes(4).toString("hex")}.partial`;
  try {
    writeFileSync(partial, archive, { mode: 0o600, flag: "wx", flush: true });
    renameSync(partial, path);
  } finally {
    rmSync(partial, { force: true });
  }
}
