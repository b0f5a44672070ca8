import fs from "node:fs";
import { dirname } from "node:path";
import { hasCode } from "./error-code.ts";

export interface ReplaceOptions {
  /** Applied regardless of the umask. By default, only the owner has access. */
  readonly mode?: number;
  /** `.new` by default, so that crashes leave at most one temporary file. Concurrent writers each need their own. */
  readonly temporarySuffix?: string;
}

const ownerOnly = 0o600;
/** Some network and FUSE file systems cannot sync a directory, and a write-only directory cannot be opened. */
const unsupported = ["EINVAL", "ENOTSUP", "ENOSYS", "EBADF", "EACCES", "EPERM"];

/**
 * Replaces a file atomically and durably. Its directory must exist. A symlink at `path` is replaced, not followed.
 *
 * @param options With `durable: false`, it does not wait for the disk, and a power failure can corrupt the file.
 * @throws the file system's error. The file is complete, but if only the directory sync failed, it has the new content.
 */
export async function replaceFile(
  path: string,
  content: string | Uint8Array | Iterable<string>,
  options: ReplaceOptions & { readonly durable?: boolean } = {},
): Promise<void> {
  const { mode, temporarySuffix = ".new", durable = true } = options;
  const temporary = path + temporarySuffix;
  await discard(temporary);
  const file = await fs.promises.open(temporary, "wx", ownerOnly);
  try {
    try {
      await fs.promises.writeFile(file, content);
      if (mode !== undefined) await file.chmod(mode);
      if (durable) await file.sync();
    } finally {
      await file.close();
    }
    await fs.promises.rename(temporary, path);
  } catch (error) {
    await discard(temporary);
    throw error;
  }
  if (durable) await syncDirectory(dirname(path));
}

/**
 * Like {@link replaceFile}, but blocks the process for two disk syncs.
 *
 * @param content A function receives the path of the empty temporary file, and must fill it in place.
 */
export function replaceFileSync(
  path: string,
  content: string | Uint8Array | ((temporary: string) => void),
  options: ReplaceOptions & {
    readonly owner?: { readonly uid: number; readonly gid: number } | undefined;
  } = {},
): void {
  const { mode, temporarySuffix = ".new", owner } = options;
  const temporary = path + temporarySuffix;
  discardSync(temporary);
  const file = fs.openSync(temporary, "wx", ownerOnly);
  try {
    try {
      if (typeof content === "function") content(temporary);
      // Unlike `writeSync`, this fails if a nearly full disk takes only part of the content.
      else fs.writeFileSync(file, content);
      if (owner !== undefined) fs.fchownSync(file, owner.uid, owner.gid);
      if (mode !== undefined) fs.fchmodSync(file, mode);
      fs.fsyncSync(file);
    } finally {
      fs.closeSync(file);
    }
  } catch (error) {
    discardSync(temporary);
    throw error;
  }
  commitSync(temporary, path);
}

/** Renames a complete temporary file durably. */
export function commitSync(temporary: string, path: string): void {
  try {
    fs.renameSync(temporary, path);
  } catch (error) {
    discardSync(temporary);
    throw error;
  }
  try {
    syncDirectorySync(dirname(path));
  } catch (error) {
    throw Object.assign(error as Error, { wasReplaced: true });
  }
}

/** Whether a synchronous replacement failed only after the rename. After any other error, the file is unchanged. */
export function wasReplaced(error: unknown): boolean {
  return error instanceof Error && "wasReplaced" in error;
}

async function syncDirectory(path: string): Promise<void> {
  try {
    const directory = await fs.promises.open(path, fs.constants.O_DIRECTORY);
    await directory.sync().finally(() => directory.close());
  } catch (error) {
    if (!hasCode(error, unsupported)) throw error;
  }
}

/** Makes a directory's entries durable, if the file system supports that. */
export function syncDirectorySync(path: string): void {
  let directory: number | undefined;
  try {
    directory = fs.openSync(path, fs.constants.O_DIRECTORY);
    fs.fsyncSync(directory);
  } catch (error) {
    if (!hasCode(error, unsupported)) throw error;
  } finally {
    if (directory !== undefined) fs.closeSync(directory);
  }
}

async function discard(path: string): Promise<void> {
  await fs.promises.unlink(path).catch(() => undefined);
}

export function discardSync(path: string): void {
  try {
    fs.unlinkSync(path);
  } catch {
    // The write reports the error that matters.
  }
}
