import { lstatSync, readlinkSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { readKernelFile } from "./kernel-file.ts";

/** Where this process finds the files of the host that it watches. */
export interface HostTrees {
  /** Below which all of them lie: `/` on the host itself, in a container the folder at which the host's `/` is mounted. */
  readonly hostRoot: string;
  readonly procRoot: string;
  readonly sysRoot: string;
  readonly etcRoot: string;
  readonly runRoot: string;
  /** Where services keep their state. */
  readonly stateRoot: string;
  /** Where the kubelet keeps the logs of the host's pods. */
  readonly podLogsRoot: string;
  /** Number of this process in the host's list; null where that is a copy of files, in which it does not stand. */
  readonly ownPid: number | null;
  /** The list of processes in which those have the numbers that nvidia-smi gives: it is started by this process. */
  readonly smiProcRoot: string;
}

export function hostTrees(hostRoot: string): HostTrees {
  const place = (path: string): string => followLinks(hostRoot, join(hostRoot, path));
  const procRoot = join(hostRoot, "proc");
  const ownPid = hostRoot === "/" ? process.pid : pidIn(procRoot);
  return {
    hostRoot,
    procRoot,
    sysRoot: join(hostRoot, "sys"),
    etcRoot: place("etc"),
    runRoot: place("run"),
    stateRoot: place("var/lib"),
    podLogsRoot: place("var/log/pods"),
    ownPid,
    smiProcRoot: ownPid === null || ownPid === process.pid ? procRoot : "/proc",
  };
}

/** The list of processes in which those have the numbers that nvidia-smi gives. */
export function gpuProcessRoot(hostRoot: string): string {
  return hostTrees(hostRoot).smiProcRoot;
}

const maxLinks = 40;

/**
 * The place of a path below `root`, with its links followed as on the host: an absolute one, such as `/etc/os-release` often is,
 * starts at `root` and does not lead out of it.
 */
export function followLinks(root: string, path: string): string {
  if (root === "/") return path;
  let place = root;
  let left = relative(root, path).split("/");
  for (let links = 0; left.length > 0; ) {
    const [name = "", ...after] = left;
    // The folder above the root is the root itself.
    const parent = place === root ? root : dirname(place);
    const next = name === ".." ? parent : join(place, name);
    const target = linkTarget(next);
    if (target === null || links === maxLinks) {
      place = next;
      left = after;
    } else {
      links += 1;
      if (target.startsWith("/")) place = root;
      left = [...target.split("/").filter((part) => part !== ""), ...after];
    }
  }
  return place;
}

/**
 * A file that says what one process sees, such as its mounts: in a container that of the host's first process, where it may be read.
 * On the host itself it is that of this process.
 */
export async function readFirstProcess(
  { procRoot, hostRoot }: Pick<HostTrees, "procRoot" | "hostRoot">,
  file: string,
  signal: AbortSignal,
): Promise<string | null> {
  if (hostRoot === "/") return null;
  return await readKernelFile(join(procRoot, "1", file), signal).catch(() => null);
}

function pidIn(procRoot: string): number | null {
  const target = linkTarget(join(procRoot, "self"));
  return target === null ? null : Number(target);
}

function linkTarget(path: string): string | null {
  try {
    // Most names are no links, and an error costs ten times as much as this look.
    return lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() ? readlinkSync(path) : null;
  } catch {
    return null;
  }
}
