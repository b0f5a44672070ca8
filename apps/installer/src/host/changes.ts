import { lstatSync, mkdirSync, readdirSync, realpathSync, rmdirSync, statSync, unlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathExists, readIfExistsSync, replaceFileSync } from "@ringrift/files";
import { RingRiftError } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";

/** Every change to the host goes through this class, so that a dry run prints the same steps as a real one. */
export class Changes {
  readonly isDryRun: boolean;
  readonly made: string[] = [];
  readonly #print: (line: string) => void;

  constructor(isDryRun: boolean, print: (line: string) => void) {
    this.isDryRun = isDryRun;
    this.#print = print;
  }

  /** @param description In the imperative: "create the user ringrift". */
  make(description: string, change: () => void): void {
    if (this.made.length === 0 && this.isDryRun) this.#print("Without --dry-run, this command would:");
    this.made.push(description);
    this.#print(`  ${description}`);
    if (this.isDryRun) return;
    try {
      change();
    } catch (cause) {
      if (cause instanceof RingRiftError) throw cause;
      throw new RingRiftError(`Failed to ${description}: ${errorText(cause)}.`, {
        code: "CHANGE_FAILED",
        nextStep: "Fix the error, then rerun this command.",
        cause,
      });
    }
  }

  /** @returns whether the contents changed */
  write(path: string, text: string, mode: number, description: string = `write ${path}`): boolean {
    if (textOf(path) === text) return false;
    this.make(description, () => replaceFile(path, text, mode));
    return true;
  }

  remove(...paths: readonly string[]): void {
    const existing = paths.filter(entryExists);
    if (existing.length === 0) return;
    this.make(`remove ${existing.join(", ")}`, () => {
      for (const path of existing) removeAll(path);
    });
  }
}

/** Null if the file is absent or this user may not read it. @throws RingRiftError `FILE_UNREADABLE` */
export function textOf(path: string): string | null {
  return inspectFile(path, readIfExistsSync);
}

/** False also in a directory that this user may not access. @throws RingRiftError `FILE_UNREADABLE` */
export function fileExists(path: string): boolean {
  return inspectFile(path, pathExists) ?? false;
}

/** Any user can request a dry run, so a denied read is not an error. `Changes` never replaces such a file. */
export function inspectFile<Value>(path: string, read: (path: string) => Value): Value | null {
  try {
    return read(path);
  } catch (cause) {
    const { code, syscall } = cause as NodeJS.ErrnoException;
    if (syscall === undefined) throw cause;
    if (["ENOENT", "ENOTDIR", "EISDIR", "ESRCH", "EACCES", "EPERM"].includes(code ?? "")) return null;
    throw new RingRiftError(`Failed to read ${path}: ${errorText(cause)}.`, {
      code: "FILE_UNREADABLE",
      nextStep: "Fix the error, then rerun this command.",
      cause,
    });
  }
}

/** Also true for a dangling symlink. */
export function entryExists(path: string): boolean {
  try {
    lstatSync(path);
    return true;
  } catch {
    return false;
  }
}

/** A mount point is emptied but kept. */
function removeAll(path: string): void {
  const isDirectory = lstatSync(path).isDirectory();
  if (isDirectory) for (const name of readdirSync(path)) removeAll(join(path, name));
  try {
    (isDirectory ? rmdirSync : unlinkSync)(path);
  } catch (error) {
    if (!/EBUSY|ENOTEMPTY/.test(errorText(error))) throw error;
  }
}

/** Atomic and durable. An existing file keeps its owner, and a symlink is followed. */
function replaceFile(pathOrLink: string, text: string, mode: number): void {
  // Throws if the file is unreadable: the new text was then planned without it.
  const old = readIfExistsSync(pathOrLink) === null ? undefined : statSync(pathOrLink);
  const path = old === undefined ? pathOrLink : realpathSync(pathOrLink);
  mkdirSync(dirname(path), { recursive: true });
  replaceFileSync(path, text, { mode, owner: old });
}
