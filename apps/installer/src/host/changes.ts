import {
  chownSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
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

/** Null where it cannot be read. */
export function textOf(path: string): string | null {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return null;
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
  const old = statSync(named, { throwIfNoEntry: false });
  const path = old === undefined ? named : realpathSync(named);
  const draft = `${path}.new`;
  mkdirSync(dirname(path), { recursive: true });
  rmSync(draft, { force: true });
  writeFileSync(draft, text, { mode, flag: "wx", flush: true });
  if (old !== undefined) chownSync(draft, old.uid, old.gid);
  renameSync(draft, path);
}
