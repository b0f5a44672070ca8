import { readFileSync, readlinkSync } from "node:fs";
import { open } from "node:fs/promises";
import { readRecord } from "../owners/process-owners.ts";

/** Refers to a file without opening it: no I/O, no effect on a pipe or device, and nothing that a hung server can block. */
export const O_PATH = 0o10000000;
const localType = / - (?:ext\d|xfs|btrfs|zfs|tmpfs|overlay) /;

/** A file that stays reachable after its job has exited, even if it was deleted or lies in a private directory. */
export interface HeldFile {
  /** Its mount and, since Linux 5.14, its inode. */
  readonly place: string;
  /** Changes when the file is renamed or deleted. */
  name(): string;
  /** Valid for child processes of the agent. */
  readonly path: string;
  /** Names its file system. */
  readonly device: string;
  /** False if other nodes may see it too. */
  readonly isLocal: boolean;
  close(): void;
}

/** Null if the path no longer leads anywhere. */
export async function holdFile(path: string): Promise<HeldFile | null> {
  const handle = await open(path, O_PATH).catch(() => null);
  if (handle === null) return null;
  const own = `/proc/${process.pid}/fd/${handle.fd}`;
  const place = readRecord(`/proc/self/fdinfo/${handle.fd}`).match(/(?<=^(?:mnt_id|ino):\s+)\d+/gm) ?? [];
  const [mountId = ""] = place;
  let line: string | undefined;
  // Most holds are duplicates, and a mount table can be long.
  function mount(): string {
    line ??= findMount("/proc/self", mountId) ?? findMount(path.replace(/\/fd\/\d+$/, ""), mountId) ?? "";
    return line;
  }
  return {
    place: place.join(" "),
    name: () => readlinkSync(own),
    path: own,
    get device() {
      return mount().split(" ", 3)[2] ?? mountId;
    },
    get isLocal() {
      return localType.test(mount());
    },
    close: () => void handle.close().catch(() => undefined),
  };
}

export function isSameFile(a: HeldFile, b: HeldFile): boolean {
  return a.place === b.place && a.name() === b.name();
}

/** A mount is listed only for the processes in its namespace. */
function findMount(processDirectory: string, id: string): string | undefined {
  if (!/\/(?:self|\d+)$/.test(processDirectory)) return undefined;
  try {
    return new RegExp(`^${id} .*`, "m").exec(readFileSync(`${processDirectory}/mountinfo`, "latin1"))?.[0];
  } catch {
    return undefined;
  }
}
