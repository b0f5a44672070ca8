import { lstatSync, mkdirSync, readdirSync, realpathSync, rmdirSync, statSync, unlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathExists, readIfExistsSync, replaceFileSync } from "@ringrift/files";
import { errorText, RingRiftError } from "@ringrift/protocol";

/** Every change of the host goes through here, so that a dry run says the same as a real one. */
export class Changes {
  readonly isDry: boolean;
  readonly made: string[] = [];
  readonly #say: (line: string) => void;

  constructor(isDry: boolean, say: (line: string) => void) {
    this.isDry = isDry;
    this.#say = say;
  }

  /** @param what In the imperative: "create the user ringrift". */
  make(what: string, change: () => void): void {
    if (this.made.length === 0 && this.isDry) this.#say("Without --dry-run, this command would:");
    this.made.push(what);
    this.#say(`  ${what}`);
    if (this.isDry) return;
    try {
      change();
    } catch (cause) {
      if (cause instanceof RingRiftError) throw cause;
      throw new RingRiftError(`Failed to ${what}: ${errorText(cause)}.`, {
        code: "CHANGE_FAILED",
        nextStep: "Fix the error, then rerun this command.",
        cause,
      });
    }
  }

  /** @returns whether the file had another text */
  write(path: string, text: string, mode: number, what: string = `write ${path}`): boolean {
    if (textOf(path) === text) return false;
    this.make(what, () => replaceFile(path, text, mode));
    return true;
  }

  remove(...paths: readonly string[]): void {
    const there = paths.filter(isThere);
    if (there.length === 0) return;
    this.make(`remove ${there.join(", ")}`, () => {
      for (const path of there) removeAll(path);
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

/** Also a link that leads nowhere. */
export function isThere(path: string): boolean {
  try {
    lstatSync(path);
    return true;
  } catch {
    return false;
  }
}

/** A folder on which a disk is mounted stays, empty. */
function removeAll(path: string): void {
  const isFolder = lstatSync(path).isDirectory();
  if (isFolder) for (const name of readdirSync(path)) removeAll(join(path, name));
  try {
    (isFolder ? rmdirSync : unlinkSync)(path);
  } catch (error) {
    if (!/EBUSY|ENOTEMPTY/.test(errorText(error))) throw error;
  }
}

/** In one step, and on the disk before it counts. A file that was there keeps its owner, and a link its place. */
function replaceFile(named: string, text: string, mode: number): void {
  // Throws if the file is unreadable: the new text was then planned without it.
  const old = readIfExistsSync(named) === null ? undefined : statSync(named);
  const path = old === undefined ? named : realpathSync(named);
  mkdirSync(dirname(path), { recursive: true });
  replaceFileSync(path, text, { mode, owner: old });
}
