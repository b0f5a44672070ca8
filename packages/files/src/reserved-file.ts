import fs from "node:fs";
import { dirname } from "node:path";
import { hasCode } from "./error-code.ts";
import { commitSync, discardSync, replaceFileSync, syncDirectorySync, wasReplaced } from "./replace-file.ts";

/** Two preallocated files, `PATH-0` and `PATH-1`, on the file system of the file that they serve. */
export interface Reserve {
  readonly path: string;
  /** The size of each. Longer content needs free space. */
  readonly bytes: number;
}

/** Allocating a reserve must not take the last free space. */
const minFreeBytes = 1024 * 1024;

/**
 * Like {@link replaceFileSync}, but also works on a full disk, unless the file system is copy-on-write or has no hard
 * links. The file can then end with spaces.
 *
 * On a full disk, it overwrites the reserve file that is not in use, and makes `path` a hard link to it. That neither
 * allocates nor frees the reserve's blocks, so no other process can take them.
 */
export function replaceWithReserveSync(path: string, text: string, reserve: Reserve): void {
  try {
    replaceFileSync(path, text);
  } catch (error) {
    if (wasReplaced(error) || !hasCode(error, ["ENOSPC", "EDQUOT"])) throw error;
    try {
      if (replaceFromSlot(path, text, slotsOf(reserve))) return;
    } catch (second) {
      if (wasReplaced(second)) throw second;
    }
    throw error;
  }
  allocateReserveSync(reserve);
}

/** Does nothing if the disk fails or is nearly full. Each write with enough space tries again. */
export function allocateReserveSync(reserve: Reserve): void {
  try {
    for (const slot of slotsOf(reserve)) allocate(slot, reserve.bytes);
  } catch {
    // Writes report the state of the disk.
  }
}

function slotsOf({ path }: Reserve): readonly string[] {
  return [`${path}-0`, `${path}-1`];
}

/** False if there is no unused slot. */
function replaceFromSlot(path: string, text: string, slots: readonly string[]): boolean {
  // A slot with a second name is the file itself, or a backup of it.
  const slot = slots.find((each) => fs.lstatSync(each, { throwIfNoEntry: false })?.nlink === 1);
  if (slot === undefined) return false;
  // Until the previous rename is durable, a power failure would make this slot the file again.
  syncDirectorySync(dirname(path));
  const content = Buffer.alloc(Math.max(fs.statSync(slot).size, Buffer.byteLength(text)), " ");
  content.write(text);
  const file = fs.openSync(slot, "r+");
  try {
    fs.writeFileSync(file, content);
    fs.fsyncSync(file);
  } finally {
    fs.closeSync(file);
  }
  const temporary = `${path}.new`;
  discardSync(temporary);
  fs.linkSync(slot, temporary);
  commitSync(temporary, path);
  return true;
}

/** Also replaces a used slot, whose old content can include secrets. */
function allocate(slot: string, bytes: number): void {
  const blank = Buffer.alloc(bytes, " ");
  if (fs.lstatSync(slot, { throwIfNoEntry: false })?.nlink === 1 && fs.readFileSync(slot).equals(blank))
    return;
  fs.mkdirSync(dirname(slot), { recursive: true, mode: 0o700 });
  const { bavail, bsize } = fs.statfsSync(dirname(slot));
  if (bavail * bsize >= minFreeBytes) replaceFileSync(slot, blank);
}
