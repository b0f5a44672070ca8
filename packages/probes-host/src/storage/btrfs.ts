import { join } from "node:path";
import { listEntries, readAttribute } from "@ringrift/probe-kit/internal";

/** The sysfs directory of the Btrfs file system that uses a block device. */
export function findBtrfs(sysRoot: string, device: string): string | undefined {
  return listEntries(sysRoot, "fs/btrfs")
    .map((id) => join(sysRoot, "fs/btrfs", id))
    .find((directory) => listEntries(directory, "devices").includes(device));
}

/** The corrupt blocks that were found on all its devices. The counters persist, and exist since Linux 5.14. */
export function readBtrfsCorruptions(directory: string): number {
  return listEntries(directory, "devinfo")
    .map((id) => readAttribute(directory, "devinfo", id, "error_stats"))
    .flatMap((text) => [...text.matchAll(/^(?:corruption|generation)_errs (\d+)/gm)])
    .reduce((sum, [, count]) => sum + Number(count), 0);
}
