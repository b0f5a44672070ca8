import { randomBytes } from "node:crypto";
import { replaceFileSync } from "@ringrift/files";

/** Replaces `path` atomically with a flushed file of mode 600. A symlink at `path` is replaced, not followed. */
export function writeArchive(path: string, archive: Buffer): void {
  // The directory can be shared with other users and files.
  replaceFileSync(path, archive, { temporarySuffix: `.${randomBytes(4).toString("hex")}.partial` });
}
